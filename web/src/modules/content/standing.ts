import { Standing } from './sharing_generated';
import type { Thing } from './wire';

/** An asset's votes or ratings, as a sentence. */
export function standing({
  standing: now,
  yes,
  no,
  weight,
  reasons,
  stars: mean,
  reviews,
  expected,
  objection,
}: Thing): string {
  if (now === Standing.Draft) return '';
  if (now === Standing.Voting && weight === 0) return 'Waiting for the server to certify it.';
  if (now === Standing.Voting)
    return `The others judge it: ${yes} of ${weight} votes say yes${no ? `, ${no} no` : ''}.`;
  if (now === Standing.Accepted) {
    const liked = reviews
      ? `${mean.toFixed(1)} of 5 stars by ${reviews} ${reviews === 1 ? 'player' : 'players'}.`
      : weight > 1
        ? `Let in: ${yes} of ${weight} votes said yes.`
        : 'Let in.';
    if (objection) return `Players are asked whether it stays: “${objection}”`;
    return expected >= 3.5 ? `${liked} You may like it.` : liked;
  }
  if (now === Standing.TakenOut) return `Players took it out: “${objection}”`;
  return reasons.length ? `Refused: ${reasons.join(' ')}` : 'Refused: too few of the others answered.';
}
