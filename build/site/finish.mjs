// node finish.mjs: adds llms.txt, llms-full.txt and the search index to the pages that docfx has written.
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { posix } from 'node:path';
import * as pagefind from 'pagefind';
import { parse } from 'yaml';
import { fail, inClone } from '../system.mjs';

/** Pages that describe the past. They would crowd the current ones out of search results. */
const HISTORY = /^(docs\/decisions\/|CHANGELOG\.)/;

/** A match in the API reference, or in a page for contributors, counts this much of a match in a guide. */
const LOW_WEIGHT = 0.3;
const LOW_RANKED = /^(api|modules|docs\/internals)\//;
/** The highest weight that Pagefind has. A page's title has 7. */
const KEYWORD_WEIGHT = 10;

const inSite = (path = '') => inClone('artifacts/docs', path);
const text = (path) => readFileSync(inClone(path), 'utf8');

const pages = readdirSync(inSite(), { recursive: true })
  .map((path) => path.replaceAll('\\', '/'))
  .filter((path) => path.endsWith('.html') && !path.endsWith('toc.html'));
const sources = pages.map((path) => path.replace(/html$/, 'md')).filter((path) => existsSync(inClone(path)));
const sections = readNavigation();
for (const path of sources) cpSync(inClone(path), inSite(path));
writeLlmsFiles();
await writeSearchIndex();

/** The sections of docs/toc.yml, each with its pages. Fails if it lacks a page. */
function readNavigation() {
  const toc = parse(text('docs/toc.yml'));
  const pagesOf = ({ name, href, keywords, items = [] }) => [
    ...(href ? [{ name, keywords, path: posix.join('docs', href) }] : []),
    ...items.flatMap(pagesOf),
  ];
  const all = [{ name: 'Start', items: toc.filter((one) => !one.items) }, ...toc.filter((one) => one.items)];
  const listed = new Set(all.flatMap(pagesOf).map(({ path }) => path));
  const missing = sources.filter((path) => path.startsWith('docs/') && !HISTORY.test(path) && !listed.has(path));
  if (missing.length > 0) fail(`add these pages to docs/toc.yml: ${missing.join(', ')}`);
  return all.map((section) => ({ name: section.name, pages: pagesOf(section) }));
}

/** The format is described at https://llmstxt.org. */
function writeLlmsFiles() {
  const head = `# Egregore\n\n> ${summaryOf('README.md')}\n`;
  const link = ({ name, path }) => `- [${name}](${path})${summaryOf(path).replace(/^./, ': $&')}\n`;
  const index = sections.map(({ name, pages }) => `## ${name}\n\n${pages.map(link).join('')}`);
  const note = 'Links are relative to this file. [llms-full.txt](llms-full.txt) has all these pages in one file.\n';
  writeFileSync(inSite('llms.txt'), [head, note, ...index].join('\n'));
  const full = sections.flatMap(({ pages }) => pages).map(({ path }) => `---\nSource: ${path}\n\n${text(path)}`);
  writeFileSync(inSite('llms-full.txt'), [head, ...full].join('\n'));
}

/** The first paragraph of prose before a page's first section, as plain text; empty if there is none. */
function summaryOf(path) {
  const [introduction] = text(path)
    .replace(/<!--.*?-->/gs, '')
    .replace(/^# .*/m, '')
    .split(/^(?:##|```)/m);
  const paragraph = introduction.split(/\n\n+/).find((one) => /^\s*[\w`[]/.test(one)) ?? '';
  return paragraph
    .replace(/\[([^\]]*)\](\([^)]*\)|\[[^\]]*\])/g, '$1')
    .replaceAll('**', '')
    .replace(/\s+/g, ' ')
    .trim()
    .replace(/:$/, '.');
}

async function writeSearchIndex() {
  const check = (result) => (result.errors.length > 0 ? fail(`Pagefind: ${result.errors.join('; ')}`) : result);
  const { index } = check(await pagefind.createIndex({ forceLanguage: 'en' }));
  const listed = sections.flatMap((section) => section.pages);
  // index.html repeats README.html.
  for (const path of pages.filter((path) => !HISTORY.test(path) && path !== 'README.html')) {
    const weight = LOW_RANKED.test(path) ? ` data-pagefind-weight="${LOW_WEIGHT}"` : '';
    const keywords = listed.find((page) => page.path === path.replace(/html$/, 'md'))?.keywords;
    const content = readFileSync(inSite(path), 'utf8')
      .replace('<article', `<article data-pagefind-body${weight}`)
      .replace('</h1>', keywords ? `</h1><p data-pagefind-weight="${KEYWORD_WEIGHT}">Topics: ${keywords}.</p>` : '$&');
    check(await index.addHTMLFile({ sourcePath: path, content }));
  }
  check(await index.writeFiles({ outputPath: inSite('pagefind') }));
  await pagefind.close();
}
