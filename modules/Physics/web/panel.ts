import { formatCount, formatMs } from '@web/src/ui/format';
import { showValues } from '@web/src/ui/table';

/** The module's report: modules/Physics/Egregore.Physics.Server/PhysicsInfo.cs. */
export interface PhysicsInfo {
  awake: number;
  islands: number;
  frames: number;
  framesLate: number;
  lateMsMax: number;
  lateMs: number;
  tasks: number;
  tasksDiscarded: number;
  byHelpers: number;
  byServer: number;
  corrections: number;
}

/** The console's panel of the physics module. */
export function render(element: HTMLElement, physics: PhysicsInfo): void {
  showValues(element, [
    ['Bodies awake', `${formatCount(physics.awake)} in ${formatCount(physics.islands)} islands`],
    ['Frames', formatCount(physics.frames)],
    ['Late frames', `${formatCount(physics.framesLate)}, by at most ${formatMs(physics.lateMsMax)}`],
    ['Results from helpers', formatCount(physics.byHelpers)],
    ['Results from the server', formatCount(physics.byServer)],
    ['Tasks discarded', formatCount(physics.tasksDiscarded)],
    ['Corrections', formatCount(physics.corrections)],
  ]);
}
