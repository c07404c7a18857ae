// Headless Chromium for io.weft.testing.Browser. Each input line is a command and its arguments,
// separated by tabs. Each output line is "ok" or "error", a tab, and the result.
import { createInterface } from 'node:readline';
import { chromium } from 'playwright-core';

const browser = await chromium.launch({
  executablePath: process.argv[2],
  args: ['--disable-gpu', '--no-proxy-server', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'],
});
const page = await browser.newPage({ viewport: { width: 1360, height: 900 } });
page.setDefaultTimeout(90_000);

/** @type {string[]} includes requests that the Content-Security-Policy blocked */
const errors = [];
page.on('pageerror', error => errors.push(error.message));
page.on('console', message => message.type() === 'error' && errors.push(message.text()));

/** @type {Record<string, (first: string, second: string) => Promise<unknown>>} */
const commands = {
  open: async url => void (await page.goto(url)),
  await: (selector, pattern) => page.locator(selector, { hasText: new RegExp(pattern) }).first().waitFor(),
  texts: async selector => (await page.locator(selector).allTextContents()).map(text => text.replace(/\s+/g, ' ')).join('\t'),
  count: selector => page.locator(selector).count(),
  fill: (selector, text) => page.fill(selector, text),
  click: selector => page.click(selector),
  evaluate: expression => page.evaluate(expression),
  scheme: name => page.emulateMedia({ colorScheme: name === 'dark' ? 'dark' : 'light' }),
  width: pixels => page.setViewportSize({ width: Number(pixels), height: 900 }),
  screenshot: async path => void (await page.screenshot({ path, fullPage: true })),
  errors: async () => errors.join('\t'),
};

for await (const line of createInterface({ input: process.stdin })) {
  const [name = '', first = '', second = ''] = line.split('\t');
  let reply;
  try {
    const command = commands[name];
    if (!command) throw new Error(`unknown command ${name}`);
    reply = `ok\t${(await command(first, second)) ?? ''}`;
  } catch (error) {
    reply = `error\t${error}; console: ${errors}; page: ${(await page.innerText('body')).slice(0, 3000)}`;
  }
  console.log(reply.replace(/[\r\n]+/g, ' '));
}
await browser.close();
