import { Group, type Object3D } from 'three';
import type { Player } from '/egregore.js';
import type { Point } from './facing';
import { Figure } from './figure';

/** What the rules say about an NPC. */
export interface Role {
  kind: string;
  /** The label above its head; may be empty. */
  label: string;
}

/** The other players and the NPCs in the scene. The maps and the set are keyed by id; their owners update them. */
export class People {
  readonly group = new Group();
  readonly roles = new Map<string, Role>();
  /** Each figure's health, from 0 to 1. */
  readonly healths = new Map<string, number>();
  /** The drawings of characters from the studio. */
  readonly pictures = new Map<string, Object3D>();
  readonly outlaws = new Set<string>();
  private readonly figures = new Map<string, Figure>();

  figureOf(id: string | null): Figure | undefined {
    return this.figures.get(id ?? '');
  }

  /** Draws all players but the first, who is the viewer. */
  draw(players: readonly Player[], deltaS: number, eye: Point): void {
    for (let i = 1; i < players.length; i++) {
      const player = players[i]!;
      const { id } = player;
      const role = this.roles.get(id);
      let figure = this.figures.get(id);
      // An NPC's row can arrive after its first position, and be deleted before its last one.
      if (!figure || (role && role.kind !== figure.kind)) {
        figure?.dispose();
        // An NPC looks the same in every world.
        figure = new Figure(role?.kind ?? 'player', role?.label || id);
        this.figures.set(id, figure);
        this.group.add(figure.group);
      }
      figure.group.visible = role !== undefined || figure.kind === 'player';
      const charge = player.isCorrected ? 'breaks the rules' : this.outlaws.has(id) ? 'outlaw' : '';
      figure.setName(role?.label ?? player.name, charge);
      figure.health = this.healths.get(id) ?? 1;
      figure.wear(this.pictures.get(id));
      figure.animate(player, deltaS, eye);
    }
    if (this.figures.size >= players.length) this.dropAbsent(players);
  }

  private dropAbsent(players: readonly Player[]): void {
    for (const [id, figure] of this.figures) {
      if (players.some((player) => player.id === id)) continue;
      figure.dispose();
      this.figures.delete(id);
    }
  }
}
