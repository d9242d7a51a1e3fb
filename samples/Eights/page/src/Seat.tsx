import type { Game, World } from 'egregore';
import { useWorld } from 'egregore/react';
import type { CSSProperties } from 'react';

const BOTS = ['Pixel', 'Sprocket', 'Widget', 'Gizmo', 'Dynamo', 'Rivet'];

/** A player, or the bot in a seat. */
export type Sitter = Pick<Game.Seat, 'number' | 'player'>;

export const nameOf = (world: World, { number, player }: Sitter) => (player ? world.nameOf(player) : BOTS[number]!);

export function Avatar({ sitter }: { sitter: Sitter }) {
  const [initial] = nameOf(useWorld(), sitter);
  return (
    <span className="avatar" style={{ '--hue': 25 + 61 * sitter.number } as CSSProperties} aria-hidden>
      {sitter.player ? (
        initial
      ) : (
        <svg viewBox="0 0 24 24">
          <path d="M11 2h2v4h4a4 4 0 0 1 4 4v6a4 4 0 0 1-4 4H7a4 4 0 0 1-4-4v-6a4 4 0 0 1 4-4h4zM8.5 10a2 2 0 1 0 0 4 2 2 0 0 0 0-4zm7 0a2 2 0 1 0 0 4 2 2 0 0 0 0-4zM9 16v1.5h6V16z" />
        </svg>
      )}
    </span>
  );
}
