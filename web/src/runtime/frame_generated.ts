// Generated from src/Client/Egregore.Tab/FrameFormat.cs by:
// EGREGORE_UPDATE_GOLDEN=1 dotnet test tests/Egregore.Tests/Client --filter FrameFormat
import { fixedValue } from '../client/values';

export const RecordType = {
  Row: 0,
  RowGone: 1,
  Result: 2,
  Status: 3,
  Person: 4,
  Players: 5,
  Said: 6,
  Broadcast: 7,
  Shared: 8,
  Refused: 9,
  GameError: 10,
  ModuleMessage: 11,
  ModuleEvent: 12,
  Event: 13,
  RowTime: 14,
  Clock: 15,
  Predicted: 16,
  Settled: 17,
  Replay: 18,
} as const;

export const NeighbourPath = {
  Direct: 0,
  Server: 1,
} as const;

export const CLOCK_HEAD_BYTES = 20;
export const readClockHead = (view: DataView, at = 0) => ({
  timeMs: view.getFloat64(at + 0, true),
  smoothTimeMs: view.getFloat64(at + 8, true),
  delayMs: view.getInt32(at + 16, true),
});

export const PERSON_HEAD_BYTES = 20;
export const readPersonHead = (view: DataView, at = 0) => ({
  id: fixedValue('peer').read(view, at + 0) as string,
  handle: view.getUint32(at + 16, true),
});

export const PLAYER_HEAD_BYTES = 35;
export const readPlayerHead = (view: DataView, at = 0) => ({
  x: view.getFloat64(at + 0, true),
  y: view.getFloat64(at + 8, true),
  z: view.getFloat64(at + 16, true),
  handle: view.getUint32(at + 24, true),
  rttMs: view.getFloat32(at + 28, true),
  path: view.getUint8(at + 32),
  isStale: view.getUint8(at + 33) !== 0,
  isCorrected: view.getUint8(at + 34) !== 0,
});

export const PREDICTION_HEAD_BYTES = 5;
export const readPredictionHead = (view: DataView, at = 0) => ({
  number: view.getUint32(at + 0, true),
  isConfirmed: view.getUint8(at + 4) !== 0,
});

export const RESULT_HEAD_BYTES = 5;
export const readResultHead = (view: DataView, at = 0) => ({
  request: view.getUint32(at + 0, true),
  code: view.getUint8(at + 4),
});

export const ROW_TIME_HEAD_BYTES = 8;
export const readRowTimeHead = (view: DataView, at = 0) => ({
  atMs: view.getFloat64(at + 0, true),
});

export const SENDER_HEAD_BYTES = 16;
export const readSenderHead = (view: DataView, at = 0) => ({
  id: fixedValue('peer').read(view, at + 0) as string,
});

export const SHARED_HEAD_BYTES = 5;
export const readSharedHead = (view: DataView, at = 0) => ({
  keyLength: view.getInt32(at + 0, true),
  isRemoved: view.getUint8(at + 4) !== 0,
});

export const STATUS_HEAD_BYTES = 7;
export const readStatusHead = (view: DataView, at = 0) => ({
  rttMs: view.getFloat32(at + 0, true),
  code: view.getUint8(at + 4),
  isSilent: view.getUint8(at + 5) !== 0,
  isReady: view.getUint8(at + 6) !== 0,
});
