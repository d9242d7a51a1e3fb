/** The part of the village's row that tells the time. */
export interface Calendar {
  readonly midnightMs: number;
  readonly dayMs: number;
}

/** Days since the first midnight. A world without a village stays at noon. */
export function daysAt(calendar: Calendar | null, timeMs: number): number {
  return calendar ? Math.max(0, timeMs - calendar.midnightMs) / calendar.dayMs : 0.5;
}

export function hourOf(days: number): number {
  return (days % 1) * 24;
}

/** Such as `07:40`, in steps of ten minutes, because a minute passes in a fifth of a second. */
export function clockText(days: number): string {
  const steps = Math.floor((days % 1) * 144);
  return `${String(Math.floor(steps / 6)).padStart(2, '0')}:${steps % 6}0`;
}
