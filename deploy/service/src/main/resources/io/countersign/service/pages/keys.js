// The versions of each label, and the engines that use them. No page ever receives a key.
import { h, safeText, time } from './console/ui/dom.js';
import { badge, button, card, dialog, pageHead, table } from './console/ui/parts.js';

/** @typedef {{label: string, version: number, state: string, mechanism: string, created: string, imported: boolean}} Key */
/** @typedef {{name: string, kind: string, fingerprint: string, problem: string, uses: number}} Engine */

/** @param {import('./api.js').Visit} visit */
export async function keysPage({ session, reload }) {
  /** @type {[{keys: Key[]}, {engines: Engine[]}]} */
  const [{ keys }, { engines }] = await Promise.all([session.call('keys'), session.call('engines')]);

  /** @param {string} label */
  function rotate(label) {
    const control = button('Rotate', async () => await dialog({
      title: `Rotate ${label}?`,
      body: h('p', {}, 'New data gets a new key. Older versions still decrypt and verify.'),
      confirm: 'Rotate',
      action: () => session.call('rotate', { label }),
    }) && reload());
    control.setAttribute('aria-label', `Rotate ${label}`);
    return control;
  }

  const rotates = session.may('rotate');
  return h('div', { class: 'stack' },
    pageHead('Keys', "A label gets its first key when it is used. Labels under base/ are the service's own."),
    card('Versions', table('Key versions', ['Label', 'Version', 'State', 'Mechanism', 'Created', ...(rotates ? ['Action'] : [])], keys.map((key) => [
      safeText(key.label),
      `${key.version}${key.imported ? ' (imported)' : ''}`,
      badge(key.state, key.state === 'current' ? 'ok' : 'neutral'),
      key.mechanism,
      time(Date.parse(key.created) / 1000),
      ...(rotates ? [key.state === 'current' && rotate(key.label)] : []),
    ]))),
    card('Engines', table('Engines', ['Name', 'Kind', 'State', 'Uses', 'Fingerprint'], engines.map((engine) => [
      safeText(engine.name),
      engine.kind,
      engine.problem ? [badge('not used', 'bad'), ' ', safeText(engine.problem)] : badge('in use', 'ok'),
      engine.uses,
      h('code', {}, engine.fingerprint),
    ]))));
}
