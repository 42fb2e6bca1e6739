// The manual's site, built in $SITE, in a browser. A static server offers it below a path, as a shared host would.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { extname, join, relative } from 'node:path';
import { after, afterEach, before, test } from 'node:test';
import { launch, newPerson } from './people.js';

const SITE = process.env.SITE;
const TYPES = { '.html': 'text/html', '.css': 'text/css', '.js': 'text/javascript', '.svg': 'image/svg+xml' };
const GUIDE = 'sign/acme.html';
const files = readdirSync(SITE, { recursive: true, withFileTypes: true })
  .filter((entry) => entry.isFile())
  .map((entry) => relative(SITE, join(entry.parentPath, entry.name)));
const read = (file) => readFileSync(join(SITE, file), 'utf8');

let server, base, browser, reader, page;

before(async () => {
  server = createServer((request, response) => {
    const file = files.find((name) => request.url.split('?')[0] === `/manual/${name}`);
    if (!file) reader.problems.push(`not found: ${request.url}`);
    response.writeHead(file ? 200 : 404, { 'Content-Type': TYPES[extname(file ?? '')] ?? 'application/octet-stream' });
    response.end(file && readFileSync(join(SITE, file)));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  base = `http://127.0.0.1:${server.address().port}/manual/`;
  browser = await launch();
  reader = await newPerson(browser, 'reader', { permissions: ['clipboard-read'] });
  page = reader.page;
});

afterEach(() => {
  const strays = reader.requests.splice(0).map((request) => request.url()).filter((url) => !url.startsWith(base));
  assert.deepEqual([...reader.problems.splice(0), ...strays], []);
});

after(async () => {
  await browser?.close();
  server?.close();
});

/** Runs in the browser. Returns a document's ids, the addresses that it links to, and those that it loads. */
function references([file, text]) {
  const parsed = new DOMParser().parseFromString(text, file.endsWith('.svg') ? 'image/svg+xml' : 'text/html');
  const values = (selector, name) => [...parsed.querySelectorAll(selector)].map((element) => element.getAttribute(name));
  return {
    ids: values('[id]', 'id'),
    links: values('a[href]', 'href'),
    loads: [...values(':not(a)[href]', 'href'), ...values('[src]', 'src')],
    styles: [...values('[style]', 'style'), ...[...parsed.querySelectorAll('style')].map((style) => style.textContent)].join('\n'),
  };
}

const loadedByStyles = (css) => [...css.matchAll(/(?:url\(\s*["']?|@import\s*["'])([^"')]+)/g)].map((match) => match[1]);

test('every link and anchor leads somewhere, and nothing is loaded from another host', async () => {
  const found = new Map();
  for (const file of files) {
    if (/\.(html|svg)$/.test(file)) found.set(file, await page.evaluate(references, [file, read(file)]));
    if (file.endsWith('.css')) found.set(file, { ids: [], links: [], loads: [], styles: read(file) });
  }
  const inSite = (address, from) => {
    const url = new URL(address, base + from);
    const file = decodeURIComponent(url.href.slice(base.length).replace(/#.*/, ''));
    return url.href.startsWith(base) && files.includes(file) && (!url.hash || found.get(file)?.ids.includes(decodeURIComponent(url.hash.slice(1))));
  };
  const wrong = [...found].flatMap(([file, { links, loads, styles }]) =>
    [...links.filter((link) => !/^(https?|mailto):/.test(link)), ...loads, ...loadedByStyles(styles)]
      .filter((address) => !address.startsWith('data:') && !inSite(address, file))
      .map((address) => `${file}: ${address}`),
  );

  assert.deepEqual(wrong, []);
  assert(found.get('index.html').links.includes(GUIDE));
});

test('the navigation lists each page once, and every entry has a title', async () => {
  await page.goto(`${base}index.html`);
  const entries = await page
    .locator('.md-nav--primary .md-nav__link:not(.md-nav--secondary *)')
    .evaluateAll((links) => links.map((link) => ({ title: link.textContent.trim(), file: link.getAttribute('href') })));
  const listed = entries.map(({ file }) => file).filter(Boolean);

  // MkDocs prints a missing title as Python's None.
  assert.deepEqual(entries.filter(({ title }) => ['', 'None'].includes(title)), []);
  assert.deepEqual(listed.filter((file, index) => listed.indexOf(file) !== index), []);
  assert(listed.includes(GUIDE));
});

test('the search finds a guide', async () => {
  await page.goto(`${base}index.html`);
  await page.getByRole('textbox', { name: 'Search' }).pressSequentially('ACME validator');
  await page.locator(`.md-search-result__item:nth-child(-n+3) > a[href*="${GUIDE}"]`).first().click();
  await page.waitForURL(`${base}${GUIDE}*`);
});

test('the copy button takes the commands, without prompts and output', async () => {
  const block = page.locator('pre:has(.output)', { hasText: '\\' }).first();
  await page.goto(base + GUIDE);
  const commands = (await block.textContent()).match(/(?<=^(\[.*\])?\$ )(.*\\\n)*.*/gm);
  await block.scrollIntoViewIfNeeded();
  await block.getByRole('button').click();

  assert.equal((await page.evaluate(() => navigator.clipboard.readText())).trim(), commands.join('\n'));
});

test('the colours follow the system, as the diagrams do', async () => {
  for (const [colorScheme, theme] of [['dark', 'slate'], ['light', 'default']]) {
    await page.emulateMedia({ colorScheme });
    await page.locator(`body[data-md-color-scheme=${theme}]`).waitFor();
  }
});

test('the pages fit a phone', async () => {
  const width = 360;
  await page.setViewportSize({ width, height: 800 });
  for (const file of ['index.html', GUIDE, 'reference/cli.html', 'reference/api.html', 'develop/auditing.html', 'examples/ring.conf.html']) {
    await page.goto(base + file);
    // The theme hides what sticks out of the page, so the page's own width proves nothing.
    const widest = await page.evaluate(() => Math.max(...[...document.querySelectorAll('html, article')].map((element) => element.scrollWidth)));
    assert(widest <= width, `${file} is ${widest} pixels wide`);
  }
});
