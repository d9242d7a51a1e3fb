// The interface between the client and the bundle network/main.ts.
import type { NetworkMonitor, Status } from '../../npm/api';
import type { Transmit } from '../interop/carry';
import type { Connection } from './connection';
import type { Cores } from './cores';
import type { GameDescription } from './description';
import type { DrawnTable } from './drawn';
import type { Player } from './players';
import type { Table } from './table';

/** The members of `World` that the monitor uses. */
interface MonitoredWorld {
  readonly self: string;
  readonly status: Status;
  readonly prediction: 'full' | 'own' | 'none';
  readonly players: readonly Player[];
  readonly tables: Readonly<Record<string, Table>>;
  nameOf(id: string): string;
  onFrame(listener: () => void): () => void;
}

/** The parts of a world that the monitor reads. */
export interface NetworkSource {
  world: MonitoredWorld;
  game: GameDescription;
  connection: Connection;
  cores: Cores;
  /** By the index of their table. */
  drawn: readonly (DrawnTable | undefined)[];
  setTransmit(transmit: Transmit): void;
}

/** What the bundle exports. */
export interface NetworkBundle {
  monitorNetwork(source: NetworkSource): NetworkMonitor;
  toggleNetwork(source: NetworkSource, isShown?: boolean): boolean;
  followConditions(search: string, frame: HTMLElement | null): void;
  simulate(): Transmit;
}
