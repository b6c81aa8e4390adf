#!/usr/bin/env python3
"""Reads a page in Chromium, as people do, and says what would stand in their way.

    browser.py URL [--says TEXT]... [--first TEXT]... [--pictures DIRECTORY]

On a phone and a wide screen, light and dark, with and without JavaScript: the texts are shown, nothing is
reached by scrolling sideways only, each text stands out from its ground (WCAG 2.2 AA), everything that can be
pressed is large enough and is reached by the keyboard, with a focus that is seen. Its Content-Security-Policy
lets its own style and script work, and no other script. It says so when it is out of date. Texts of --first
are seen without scrolling. One line for each fault;
the exit code is 1 if there is any.
"""

import argparse
import base64
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import urllib.request

ARGUMENTS = ['--headless', '--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking',
             '--disable-component-update', '--disable-sync', '--hide-scrollbars', '--disable-lcd-text']

# JavaScript, colours, width.
READERS = [(True, 'light', 360), (True, 'dark', 1400), (True, 'light', 1400), (True, 'dark', 360),
           (False, 'light', 320)]
HEIGHT = 640

FIRST_SCREEN = r'''
const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT), range = new Range(), found = [];
while (texts.nextNode()) {
  range.selectNode(texts.currentNode);
  const box = range.getBoundingClientRect();
  if (box.height && box.bottom <= innerHeight) found.push(texts.currentNode.data);
}
return found.join(' ');
'''

# What a reader meets in the page as it is now: a list of faults.
FAULTS = r'''
const faults = [];
const seen = e => e.checkVisibility({visibilityProperty: true, opacityProperty: true}) && e.getClientRects().length;
const name = e => `<${e.localName}> "${(e.textContent || '').trim().slice(0, 40)}"`;
const root = document.documentElement;

if (root.scrollWidth > root.clientWidth) faults.push(`it is ${root.scrollWidth} pixels wide`);
if (!root.lang) faults.push('its language is not said');
if (!document.title) faults.push('it has no title');
if (document.querySelectorAll('main').length != 1) faults.push('it has not one main landmark');
const levels = [...document.querySelectorAll('h1, h2, h3, h4')].map(h => +h.localName[1]);
if (levels[0] != 1 || levels.filter(l => l == 1).length != 1) faults.push('it does not begin with its one h1');
levels.forEach((l, i) => { if (i && l > levels[i - 1] + 1) faults.push(`a heading h${l} follows h${levels[i - 1]}`); });
for (const table of document.querySelectorAll('table'))
  for (const tr of table.rows) if (!tr.querySelector('th[scope]')) faults.push(`no header in ${name(tr)}`);

const channels = colour => {
  const n = colour.match(/[\d.]+/g).map(Number);
  return n.length < 4 ? [...n, 1] : n;
};
const over = ([r, g, b, a], under) => [r, g, b].map((c, i) => c * a + under[i] * (1 - a));
const ground = e => {
  const colour = channels(getComputedStyle(e).backgroundColor);
  if (colour[3] == 1) return colour.slice(0, 3);
  const canvas = matchMedia('(prefers-color-scheme: dark)').matches ? [18, 18, 18] : [255, 255, 255];
  if (!e.parentElement) return over(colour, canvas);
  return over(colour, ground(e.parentElement));
};
const luminance = colour => {
  const [r, g, b] = colour.map(c => (c /= 255) <= 0.04045 ? c / 12.92 : ((c + 0.055) / 1.055) ** 2.4);
  return 0.2126 * r + 0.7152 * g + 0.0722 * b;
};
const contrast = (a, b) => {
  const [dark, light] = [luminance(a), luminance(b)].sort((x, y) => x - y);
  return (light + 0.05) / (dark + 0.05);
};
const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
let count = 0;
while (texts.nextNode()) {
  const e = texts.currentNode.parentElement;
  if (!texts.currentNode.data.trim() || !seen(e)) continue;
  ++count;
  const style = getComputedStyle(e), size = parseFloat(style.fontSize);
  const least = size >= 24 || (size >= 18.66 && style.fontWeight >= 700) ? 3 : 4.5;
  let opacity = 1;
  for (let up = e; up; up = up.parentElement) opacity *= getComputedStyle(up).opacity;
  const [r, g, b, a] = channels(e instanceof SVGElement ? style.fill : style.color), under = ground(e);
  const ratio = contrast(over([r, g, b, a * opacity], under), under);
  if (ratio < least) faults.push(`contrast ${ratio.toFixed(2)}, not ${least}: ${name(e)}`);
}
for (const e of document.querySelectorAll('svg rect'))
  if (contrast(channels(getComputedStyle(e).fill), ground(e)) < 3) faults.push(`contrast below 3: ${name(e)}`);
if (count < 5) faults.push('it has hardly any text');
for (const e of document.querySelectorAll('a[href], button, summary, input')) {
  const box = e.getBoundingClientRect();
  if (seen(e) && Math.min(box.width, box.height) < 24)
    faults.push(`${box.width} x ${box.height} pixels to press: ${name(e)}`);
}
return faults;
'''

# What the Content-Security-Policy takes from the page itself, or leaves to others.
POLICY = r'''
const faults = [];
if (!document.styleSheets.length) faults.push('its style is refused');
if (document.querySelector('button').hidden) faults.push('its script is refused');
const foreign = document.createElement('script');
foreign.textContent = 'window.foreignRan = true';
document.body.append(foreign);
if (window.foreignRan) faults.push('a foreign script runs');
return fetch(location).then(() => faults, () => [...faults, 'it cannot renew itself']);
'''

PRESSED = r'''
return [...document.querySelectorAll('a[href], button, summary, input')].filter(e => e.checkVisibility()).length;
'''
# The focused element: its number, and whether its focus is seen.
FOCUS = r'''
const e = document.activeElement, style = getComputedStyle(e);
const all = [...document.querySelectorAll('a[href], button, summary, input')].filter(e => e.checkVisibility());
return [all.indexOf(e), style.outlineStyle != 'none' && parseFloat(style.outlineWidth) >= 2, e.textContent.trim()];
'''


class Browser:
    """Chromium by way of chromedriver, which speaks WebDriver over HTTP."""

    def __init__(self, home):
        chromium, driver = shutil.which('chromium'), shutil.which('chromedriver')
        if not chromium or not driver:
            sys.exit('chromium and chromium-driver are needed')
        arguments = ARGUMENTS + [f'--user-data-dir={home}/profile']
        if os.geteuid() == 0:
            arguments.append('--no-sandbox')
        self.driver = subprocess.Popen([driver, '--port=0'], env={**os.environ, 'HOME': home}, text=True,
                                       stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        begun = (re.search(r'successfully on port (\d+)', line) for line in self.driver.stdout)
        port = next(found[1] for found in begun if found)
        self.at = f'http://127.0.0.1:{port}/session'
        options = {'binary': chromium, 'args': arguments}
        made = self.ask('', {'capabilities': {'alwaysMatch': {'goog:chromeOptions': options}}})
        self.at += '/' + made['sessionId']

    def ask(self, path, body=None, method='POST'):
        request = urllib.request.Request(self.at + path, json.dumps(body or {}).encode(), method=method)
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(request, timeout=60) as answer:
            return json.load(answer)['value']

    def run(self, script):
        return self.ask('/execute/sync', {'script': script, 'args': []})

    def tell(self, command, **parameters):
        return self.ask('/goog/cdp/execute', {'cmd': command, 'params': parameters})

    def press_tab(self):
        keys = [{'type': kind, 'value': '\ue004'} for kind in ('keyDown', 'keyUp')]
        self.ask('/actions', {'actions': [{'type': 'key', 'id': 'keys', 'actions': keys}]})

    def picture(self, path):
        shot = self.tell('Page.captureScreenshot', captureBeyondViewport=True)
        pathlib.Path(path).write_bytes(base64.b64decode(shot['data']))

    def end(self):
        self.ask('', method='DELETE')
        self.driver.terminate()
        self.driver.wait()


def keyboard_faults(browser):
    count, reached = browser.run(PRESSED), set()
    for _ in range(count):
        browser.press_tab()
        number, is_seen, text = browser.run(FOCUS)
        reached.add(number)
        if not is_seen:
            yield f'the focus is not seen on "{text[:40]}"'
    if reached != set(range(count)):
        yield f'the keyboard reaches {len(reached - {-1})} of {count} elements'


def stale_faults(browser):
    """Requests hang, as they do when the host has no power. Later they are answered again."""
    def wait_until(condition):
        browser.run(f'return new Promise(done => setInterval(() => ({condition}) && done(), 100))')

    warning = 'document.querySelector("[role=alert]").innerText'
    browser.run('document.querySelector("summary").focus()')
    focused = browser.run('return document.activeElement.parentElement.id')
    browser.tell('Fetch.enable')
    wait_until(f'{warning}.includes("does not answer") && document.title.startsWith("Out of date")')
    yield from browser.run(FAULTS)
    browser.tell('Fetch.disable')
    wait_until(f'!{warning}')
    if not browser.run('return document.activeElement.matches("details[open] > summary")'):
        now = browser.run('return [...document.querySelectorAll("details")].map(e => [e.id, e.open])')
        yield f'an update closes {focused}, or takes the focus away; the page now has {now}'
    if 'paused' not in browser.run(f'document.querySelector("button").click(); return {warning}'):
        yield 'it does not say that updates are paused'


def faults(browser, options):
    for script, scheme, width in READERS:
        where = f'{width}-{scheme}{"" if script else "-noscript"}'
        browser.tell('Emulation.setScriptExecutionDisabled', value=not script)
        browser.tell('Emulation.setDeviceMetricsOverride', width=width, height=HEIGHT, deviceScaleFactor=1,
                     mobile=False)
        browser.tell('Emulation.setEmulatedMedia', features=[{'name': 'prefers-color-scheme', 'value': scheme}])
        browser.ask('/url', {'url': options.url})
        if options.pictures:
            browser.picture(f'{options.pictures}/{where}.png')
        first = browser.run(FIRST_SCREEN)
        yield from (f'{where}: "{text}" is not on the first screen' for text in options.first if text not in first)
        if browser.run('return document.querySelector("details[open]")'):
            yield f'{where}: an incident is open at first'
        browser.run('for (const e of document.querySelectorAll("details")) e.open = true')
        shown = browser.run('return document.body.innerText')
        yield from (f'{where}: it does not say "{text}"' for text in options.says if text not in shown)
        yield from (f'{where}: {fault}' for fault in browser.run(FAULTS))
        if (script, scheme, width) == READERS[0]:
            yield from (f'{where}: {fault}' for fault in keyboard_faults(browser))
            yield from (f'{where}: {fault}' for fault in browser.run(POLICY))
            yield from (f'{where}, out of date: {fault}' for fault in stale_faults(browser))


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument('url')
    parser.add_argument('--says', action='append', default=[])
    parser.add_argument('--first', action='append', default=[])
    parser.add_argument('--pictures')
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as home:
        browser = Browser(home)
        try:
            found = list(faults(browser, options))
        finally:
            browser.end()
    print('\n'.join(found))
    sys.exit(1 if found else 0)


if __name__ == '__main__':
    main()
