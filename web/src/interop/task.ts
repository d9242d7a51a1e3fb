const tasks = new MessageChannel();
const waitingTasks: (() => void)[] = [];
tasks.port1.onmessage = () => waitingTasks.shift()!();

/** Resolves in a task of its own; unlike a timer's, it is not slowed down while the tab is hidden. */
export function nextTask(): Promise<void> {
  return new Promise((resolve) => {
    waitingTasks.push(resolve);
    tasks.port2.postMessage(null);
  });
}
