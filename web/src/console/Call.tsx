import { useRef, useState } from 'react';
import { formatLabel } from '../ui/format';
import { act, ApiError, MAIN, useApi, useRole } from './api';
import { fieldsOf, Problem, useAction } from './parts';
import type { ReducerInfo, ReducerParameter } from './types';

interface Choice {
  peer: string;
  name: string;
}

const namesPlayer = ({ type }: ReducerParameter) => type.startsWith('PeerId') && !type.endsWith('[]');
const mayBeEmpty = ({ type, isOptional }: ReducerParameter) => isOptional || type.endsWith('?');

/**
 * Runs a reducer as the server, with a form made from its parameters. Without a room, it is the form of one player's
 * page: it offers the game's internal reducers that name a player, fills that one in, and asks for the room.
 */
export function CallForm({ room, players }: { room?: string; players: Choice[] }) {
  const all = useApi<ReducerInfo[]>('console/reducers').data;
  const [chosen, setChosen] = useState('');
  const { run, isBusy, error, done } = useAction();
  const unanswered = useRef({ call: '', key: '' });
  const last = useRef('');
  const mayCall = useRole('caller');
  const offered = all?.filter(
    (one) => room || (one.isInternal && !one.isFromModule && one.parameters.some(namesPlayer)),
  );
  const reducer = offered?.find(({ name }) => name === chosen);
  if (!mayCall) return <p className="small">This needs an API key with the role caller.</p>;
  if (offered?.length === 0)
    return <p className="small">The game has no {room ? 'reducer' : 'internal reducer with a PeerId parameter'}.</p>;

  async function call({ name, parameters }: ReducerInfo, form: Record<string, string>): Promise<string> {
    const target = room ?? form['$room']!.trim();
    const path = `call/${name}?${new URLSearchParams({ room: target === MAIN ? '' : target })}`;
    const values = argumentsOf(parameters, form);
    // Repeating a call that got no answer must not run it twice.
    const text = path + JSON.stringify(values);
    if (unanswered.current.call !== text)
      unanswered.current = { call: text, key: crypto.getRandomValues(new Uint32Array(4)).join('-') };
    try {
      const { value } = await act<{ value?: unknown }>('POST', path, values, {
        'idempotency-key': unanswered.current.key,
      });
      unanswered.current.call = '';
      return `${formatLabel(name)} has run.${value === undefined ? '' : ` It returned ${JSON.stringify(value)}.`}`;
    } catch (error) {
      if (error instanceof ApiError && error.status > 0 && error.status < 502) unanswered.current.call = '';
      throw error;
    }
  }

  return (
    <form
      id="call"
      className="stack"
      onSubmit={(event) => {
        event.preventDefault();
        const form = fieldsOf(event.currentTarget);
        const text = JSON.stringify([chosen, form]);
        // A second click must not refund twice.
        if (isBusy || (done && text === last.current && !confirm('This call has just run. Run it again?'))) return;
        last.current = text;
        void run(() => call(reducer!, form));
      }}
    >
      <label>
        Reducer
        <select required value={chosen} onChange={(event) => setChosen(event.target.value)}>
          <option value="">Choose…</option>
          {offered?.map(({ name }) => (
            <option key={name} value={name}>
              {formatLabel(name)}
            </option>
          ))}
        </select>
      </label>
      {reducer?.parameters.map((parameter) => (
        <label key={`${chosen} ${parameter.name}`}>
          {formatLabel(parameter.name)}
          <Field parameter={parameter} player={room ? '' : players[0]!.peer} />
        </label>
      ))}
      {reducer && !room && (
        <label>
          Room, if the reducer needs one
          <input name="$room" placeholder="The main world" />
        </label>
      )}
      {reducer?.isInternal === false && <p className="small">It runs as the server: ctx.Sender is no player.</p>}
      <datalist id="call-players">
        {players.map(({ peer, name }) => (
          <option key={peer} value={peer}>
            {name}
          </option>
        ))}
      </datalist>
      <button className="primary" aria-busy={isBusy}>
        Run
      </button>
      <p role="status">{done}</p>
      <Problem error={error} />
    </form>
  );
}

function Field({ parameter, player }: { parameter: ReducerParameter; player: string }) {
  const { name, type } = parameter;
  const common = { name, required: type !== 'String' && !mayBeEmpty(parameter) };
  const choices = parameter.choices ?? (/^Boolean\??$/.test(type) ? ['false', 'true'] : null);
  if (choices)
    return (
      <select {...common}>
        {[...(common.required ? [] : ['']), ...choices].map((one) => (
          <option key={one}>{one}</option>
        ))}
      </select>
    );
  if (namesPlayer(parameter)) return <input {...common} list="call-players" defaultValue={player} />;
  if (/^(U?Int\d+|S?Byte|Single|Double)\??$/.test(type))
    return <input {...common} type="number" step={/^(Single|Double)/.test(type) ? 'any' : 1} />;
  return <input {...common} autoComplete="off" placeholder={type === 'String' ? '' : `${type}, as JSON`} />;
}

/** The server parses each text by its parameter's type. An empty field means the default value, or else null. */
export function argumentsOf(parameters: ReducerParameter[], form: Record<string, string>): Record<string, unknown> {
  return Object.fromEntries(
    parameters
      .filter(({ name, isOptional }) => form[name] !== '' || !isOptional)
      .map(({ name, type }) => [name, form[name] === '' && type.endsWith('?') ? null : form[name]]),
  );
}
