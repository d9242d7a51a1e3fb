import { formatCount } from './model';
import { table } from './table';
import type { ZoneInfo } from './types';

const UNITS_PER_CELL = 16;

/** The label for each `LoadStep` in src/Server/Egregore.Authority/Zones/LoadShedder.cs. */
const STEPS: Record<string, string> = {
  Normal: 'no',
  NoExtras: '1 of 4: no pictures',
  FewerUpdates: '2 of 4: half as many updates',
  Split: '3 of 4: splits where it can',
  TimeDilation: '4 of 4: slower time',
};

/** The dashboard's zones section. It is hidden for a world without zones. */
export function showZones(zones: readonly ZoneInfo[]): void {
  document.getElementById('zones-card')!.hidden = zones.length === 0;
  table(
    'zones',
    zones,
    ({ name, parent, sideCells, splitOff, players, loadPercent, step, lagMs }) => [
      name,
      parent || '–',
      `${formatCount(sideCells * UNITS_PER_CELL)} units`,
      splitOff > 0 ? `${splitOff} of 4` : '–',
      formatCount(players),
      `${loadPercent} %`,
      lagMs > 0 ? `${(lagMs / 1000).toFixed(1)} s` : '–',
      STEPS[step] ?? step,
    ],
    ({ step }) => (step === 'Normal' ? '' : 'bad'),
  );
}
