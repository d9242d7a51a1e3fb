/** Another module's part of `/account`. */
export interface AccountSection {
  element: HTMLElement;
  /** Reads the data of the current player. */
  refresh(): Promise<void>;
  /** More properties for the download of the player's data. */
  export(): Promise<object>;
  deletionWarning(): string;
}

/** What the page does for a section. */
export interface AccountPage {
  /** Disables the page during an action, and shows its error. */
  run(action: () => Promise<unknown>): Promise<void>;
  /** Runs an action if the player confirms it in a dialog. */
  confirmThen(question: string, consequence: string, yes: string, action: () => Promise<void>): void;
}
