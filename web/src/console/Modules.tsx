import { useEffect, useRef } from 'react';
import { importScript } from '../interop/http';
import { formatLabel, labelledValues } from '../ui/format';
import { showValues, type PanelWorld } from '../ui/table';
import { LIVE_MS, MAIN, roomPath, useApi } from './api';
import { Problem } from './parts';
import type { ModuleReports } from './types';

/** What a module's `/modules/NAME/panel.js` exports as `render`. Called once a second, with the same element. */
type Render = (element: HTMLElement, report: unknown, world: PanelWorld) => void;

const renderValues: Render = (element, report) => showValues(element, labelledValues(report));

/** By module. A panel keeps its state in its script and its element, so both outlive the page that shows them. */
const panels = new Map<string, { element: HTMLElement; render: Promise<Render> }>();

/** One card for each module's report, those with a panel first. */
export function Modules({ room }: { room: string }) {
  const { data, error } = useApi<ModuleReports>(`${roomPath(room)}/modules`, LIVE_MS);
  const names = [...new Set([...(data?.panels.toSorted() ?? []), ...Object.keys(data?.reports ?? {})])];
  return (
    <>
      <Problem error={error} />
      {data && names.length === 0 && (
        <p className="small">No module has a report{room === MAIN ? '' : ' in this room'}.</p>
      )}
      {names.map((name) => (
        <Panel key={name} name={name} world={data!} />
      ))}
    </>
  );
}

function Panel({ name, world }: { name: string; world: ModuleReports }) {
  const card = useRef<HTMLElement>(null);
  useEffect(() => {
    const panel = panels.get(name) ?? {
      element: document.createElement('div'),
      render: world.panels.includes(name) ? load(name) : Promise.resolve(renderValues),
    };
    panels.set(name, panel);
    if (panel.element.parentNode !== card.current) card.current!.append(panel.element);
    panel.render
      .then((render) => panel.element.isConnected && render(panel.element, world.reports[name], world))
      .catch((error: unknown) => {
        console.error(`The panel of the module '${name}' failed. Its report is shown as a list.`, error);
        panel.render = Promise.resolve(renderValues);
        panel.element.replaceChildren();
      });
  }, [world]);
  return (
    <article ref={card} className="module" data-module={name}>
      <h2>{formatLabel(name)}</h2>
    </article>
  );
}

async function load(name: string): Promise<Render> {
  const script = new URL(`modules/${encodeURIComponent(name)}/panel.js`, location.href).href;
  return (await importScript<{ render: Render }>(script)).render;
}
