import { formatDuration } from '../ui/format';

/** Daily backups are made at a random minute of one hour, so two days mean that one has been missed. */
const OVERDUE_MS = 48 * 3_600_000;

/** The age of the newest backup that has left the server's machine. `atMs` is 0 if none has. */
export function LastCopy({ atMs }: { atMs: number | undefined }) {
  if (atMs === undefined) return null;
  const ageMs = Math.max(0, Date.now() - atMs);
  const text = atMs
    ? `The last copy of a backup left this machine ${formatDuration(ageMs / 1000)} ago.`
    : 'No backup has left this machine.';
  return ageMs < OVERDUE_MS ? (
    <p className="small">{text}</p>
  ) : (
    <p role="alert" className="problem">
      {text} Later data would be lost with the machine. Deploy with <code>--backups</code>, or check that storage.
    </p>
  );
}
