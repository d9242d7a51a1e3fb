/** Shows the player why a reducer call has failed. */
export type Attempt = (call: Promise<unknown>) => void;
