import { fetchAsOperator, needsKey } from './key';

const RETRY_MS = 1000;

/**
 * Reads the server-sent events of `/api/stream`, and reconnects when they end. `EventSource` cannot send an API key.
 * Resolves with the server's answer when it refuses the key.
 */
export async function readReports(onReport: (json: string) => void): Promise<Response> {
  for (;;) {
    const answer = await fetchAsOperator('/api/stream').catch(() => null);
    if (answer && needsKey(answer)) return answer;
    const reader = answer?.ok ? answer.body!.pipeThrough(new TextDecoderStream()).getReader() : null;
    let rest = '';
    for (;;) {
      const part = await reader?.read().catch(() => null);
      if (!part || part.done) break;
      const lines = (rest + part.value).split('\n');
      rest = lines.pop()!;
      for (const line of lines) if (line.startsWith('data: ')) onReport(line.slice('data: '.length));
    }
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
}
