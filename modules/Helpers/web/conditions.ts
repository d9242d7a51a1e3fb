interface Connection {
  type?: string;
  saveData?: boolean;
  metered?: boolean;
}

/** The parts of `navigator` that report the power and network status. Each is missing in some browsers. */
export interface DeviceNavigator {
  getBattery?: () => Promise<{ charging: boolean }>;
  connection?: Connection;
}

/** The live state of a player's device. */
export interface Conditions {
  /** False if the browser does not report the battery, as in Firefox and Safari. */
  readonly reportsPower: boolean;
  readonly isOnBattery: boolean;
  readonly isMetered: boolean;
}

const METERED_TYPES = ['cellular', 'bluetooth', 'wimax'];

/** A handheld device whose browser does not report its battery counts as running on it. */
export async function readConditions(navigator: DeviceNavigator, isHandheld: boolean): Promise<Conditions> {
  const battery = await navigator.getBattery?.().catch(() => undefined);
  return {
    reportsPower: battery !== undefined,
    get isOnBattery() {
      return battery ? !battery.charging : isHandheld;
    },
    get isMetered() {
      const { type = '', saveData, metered } = navigator.connection ?? {};
      return saveData === true || metered === true || METERED_TYPES.includes(type);
    },
  };
}
