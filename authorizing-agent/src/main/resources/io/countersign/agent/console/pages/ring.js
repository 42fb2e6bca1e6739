// The ring at a glance: its devices by site, their heartbeats, and each key's margin.
import { dateTime, duration, h, s, safeText } from '../ui/dom.js';
import { badge, card, notice, pageHead, stat, table } from '../ui/parts.js';
import { live } from './live.js';
import { meter } from './progress.js';

/**
 * @typedef {{name: string, state: string, reason: string, alarms: {event: string, severity: string, count: number}[]}} DeviceStatus
 * @typedef {{name: string, role: string, site: string, answerMillis: number, heartbeatMillis: number}} NodeStatus
 * @typedef {{key: string, devices: string[], threshold: number, spare: number, needed: string[]}} Margin
 * @typedef {{record: number, coordinator: string, halted: string, open: number, devices: DeviceStatus[],
 *   keys: {name: string, purpose: string, bits: number, usable: number, of: number}[]}} Status
 * @typedef {{command: string[], action: string, node: string, approvers: string, condition: string, shell?: string, irreversible?: string}} Step
 * @typedef {{subject: string, state: string, text: string, cure: Step[]}} Finding
 * @typedef {{name: string, state: string, evidenceMillis: number}} Party
 * @typedef {{site: string, outcome: string, reason: string}} SiteLoss
 * @typedef {{status: Status, nodes: NodeStatus[], margins: Margin[], findings?: Finding[], plan?: Step[], parties?: Party[], sites?: SiteLoss[], grants?: LiveGrant[]}} Overview
 * @typedef {{id: string, requester: string, key: string, used: number, count: number, notAfter: number}} LiveGrant
 * @typedef {DeviceStatus & NodeStatus} Device
 */

const RADIUS = 122;

/** @param {string} state @returns {import('../ui/parts.js').Tone} */
const toneOf = (state) => (state === 'up' ? 'ok' : ['down', 'halted', 'share-missing'].includes(state) ? 'bad' : 'warn');

/** @param {number} millis */
const ago = (millis) => (millis < 0 ? '–' : millis < 1500 ? 'just now' : `${duration(millis / 1000)} ago`);

/** @param {import('./routes.js').Visit} visit */
export async function ringPage(visit) {
  const { ring } = visit.session;
  return h('div', { class: 'stack' }, pageHead('Ring', `The ring ${ring.name}, as its coordinator sees it now.`),
    await live(visit, '', (/** @type {Overview} */ { status, nodes, margins, findings = [], plan = [], parties = [], sites = [], grants = [] }) => {
      const known = new Map(parties.map((party) => [party.name, party]));
      const devices = status.devices.filter((device) => device.state !== 'revoked')
        .map((device) => ({ role: '', site: '', answerMillis: -1, heartbeatMillis: -1, ...nodes.find((node) => node.name === device.name), ...device }))
        .map((device) => ({ ...device, state: known.get(device.name)?.state ?? device.state }))
        .sort((a, b) => a.site.localeCompare(b.site));
      const up = devices.filter((device) => device.state === 'up');
      const planned = plan.length > 0 && findings.filter(({ cure }) => cure.length > 0).length > 1;
      const stuck = margins.filter((margin) => margin.spare < 0);
      return [
        planned && card('Plan', h('p', {}, 'Take these steps in this order. If one fails, stop and look here again.'), stepList(plan)),
        findings.map(findingNotice), grants.length > 0 && grantsCard(grants),
        h('div', { class: 'grid' }, stat('Devices up', `${up.length} of ${devices.length}`),
          stat('Keys that can sign', `${margins.length - stuck.length} of ${margins.length}`),
          stat('Open requests', status.open < 0 ? 'unknown' : status.open.toLocaleString('en')),
          stat('Record', status.record)),
        h('div', { class: 'split' }, card('Devices by site', picture(devices, status.coordinator),
          h('p', { class: 'muted small' }, 'A band joins the devices of one site, which is the host of their address. A halo marks heartbeats.')),
        card('Margin of each key', h('ul', { class: 'entries plain' }, margins.map((margin) => marginItem(margin, status))))),
        sites.length > 0 && sitesCard(sites),
        card('Devices', table('Devices', ['Device', 'Site', 'State', 'Last answer', 'Heartbeats'], devices.map((device) => {
          const guard = ring.guards.find((each) => each.device === device.name);
          return [
            h('strong', {}, safeText(device.name)), safeText(device.site),
            [badge(safeText(device.state), toneOf(device.state)), device.reason && h('div', { class: 'small' }, safeText(device.reason)),
              device.alarms.map(({ event, count }) => h('div', { class: 'small' }, safeText(`Alarm: ${event} (${count})`)))],
            ago(device.answerMillis),
            guard?.need ? [ago(device.heartbeatMillis), h('div', { class: 'muted small' }, `Needs ${guard.sources.length > 1 ? `${guard.need} of ` : ''}${guard.sources.join(', ')}`)] : 'Not required',
          ];
        }))),
        card('Other nodes', table('Other nodes', ['Node', 'Role', 'Site', 'State', 'Last answer'], nodes.filter((node) => node.role !== 'device')
          .map((node) => {
            const { state, evidenceMillis } = known.get(node.name) ?? { state: 'unknown', evidenceMillis: node.answerMillis };
            return [h('strong', {}, safeText(node.name)), safeText(node.role), safeText(node.site), badge(safeText(state), toneOf(state)), ago(evidenceMillis)];
          }))),
      ];
    }));
}

/** @param {SiteLoss[]} sites */
function sitesCard(sites) {
  return card('If a site were lost now', table('Sites', ['Site', 'The ring', 'Reason'], sites.map(({ site, outcome, reason }) => [
    h('strong', {}, safeText(site)),
    outcome === 'survives' ? badge('Survives', 'ok') : badge(outcome === 'stops' ? 'Stops' : 'Unknown', 'warn'),
    safeText(reason),
  ])));
}

/** @param {Finding} finding */
function findingNotice({ subject, state, text, cure }) {
  const word = { lost: 'Lost', 'needs-step': 'Needs a step', unknown: 'Unknown' }[state] ?? 'Advice';
  return notice(['lost', 'needs-step'].includes(state) ? 'bad' : 'warn', safeText(`${word}: ${subject}`), safeText(text),
    cure.length > 0 && stepList(cure));
}

/** @param {Step[]} steps */
export function stepList(steps) {
  return h('ol', {}, steps.map(({ command, action, node, approvers, condition, shell, irreversible }) => h('li', {},
    condition && safeText(`If ${condition}: `),
    shell || command.length > 0 ? h('code', {}, safeText(shell ?? ['countersign', ...command].join(' '))) : safeText(action),
    node && safeText(`, on the machine of ${node}`), approvers && safeText(`, approved by ${approvers}`),
    irreversible && h('strong', {}, safeText(`. This cannot be undone: ${irreversible}`)))));
}

/**
 * @param {Margin} margin
 * @param {Status} status
 */
function marginItem({ key, devices, threshold, spare, needed }, status) {
  const known = status.keys.find((each) => each.name === key);
  const usable = known?.usable ?? 0;
  return h('li', {},
    h('div', { class: 'row between' }, h('strong', {}, safeText(key)),
      spare < 0 ? badge('Cannot sign', 'bad') : spare ? badge(`${spare} to spare`, 'ok') : badge('None to spare', 'warn')),
    h('div', { class: 'approvals small' }, meter(usable, devices.length), `${usable} of ${devices.length} ready, ${threshold} needed`),
    known && h('div', { class: 'muted small' }, safeText(`${known.bits === 256 ? 'Ed25519' : `RSA ${known.bits}`} · ${known.purpose}`)),
    needed.length > 0 && h('div', { class: 'muted small' }, safeText(`Cannot do without ${needed.join(', ')}`)));
}

/**
 * Draws the devices around the coordinator. The table of devices has the same facts as text.
 * @param {Device[]} devices sorted by site
 * @param {string} coordinator
 */
function picture(devices, coordinator) {
  const dot = Math.min(17, 240 / devices.length);
  /** @type {(place: number, radius?: number) => number[]} */
  const at = (place, radius = RADIUS) => [Math.sin, (/** @type {number} */ a) => -Math.cos(a)]
    .map((f) => Math.round(radius * f((2 * Math.PI * place) / devices.length) * 10) / 10);
  /** @param {string} text */
  const short = (text) => (text.length > 17 ? `${text.slice(0, 16)}…` : text);
  const bands = devices.map((device, place) => s('path', {
    class: 'band', 'stroke-width': 2 * dot + 20,
    d: `M${at(place)}A${RADIUS} ${RADIUS} 0 0 1 ${at(devices[(place + 1) % devices.length].site === device.site ? place + 1 : place + 0.002)}`,
  }));
  const marks = devices.map((device, place) => {
    const [x, y] = at(place);
    const [left, top] = at(place, RADIUS + dot + 20);
    const side = Math.abs(left) < 30 ? 'middle' : left > 0 ? 'start' : 'end';
    const isUp = device.state === 'up';
    const sited = devices.length <= 12 || devices[place - 1]?.site !== device.site;
    return s('g', { class: toneOf(device.state) },
      s('path', { class: isUp ? 'spoke' : 'spoke broken', d: `M${at(place, 44)}L${at(place, RADIUS - dot)}` }),
      isUp && device.heartbeatMillis >= 0 && s('circle', { class: 'halo', cx: x, cy: y, r: dot + 5 }),
      s('circle', { class: 'device', cx: x, cy: y, r: dot }),
      s('path', { class: 'sign', transform: `translate(${x} ${y}) scale(${dot / 17})`, d: isUp ? 'M-6 0l4 4 8-8' : 'M-5-5l10 10m0-10-10 10' }),
      s('text', { x: left, y: top + (side === 'middle' ? Math.sign(top) * 10 : 0) - 2, 'text-anchor': side }, short(device.name),
        sited && s('tspan', { x: left, dy: 14 }, short(device.site))));
  });
  const unwell = devices.filter((device) => device.state !== 'up').map((device) => `${device.name}: ${device.state}`);
  const label = `${devices.length} devices around the coordinator. ${unwell.join(', ') || 'All are up'}.`;
  return s('svg', { class: 'picture', viewBox: '-260 -190 520 380', role: 'img', 'aria-label': label }, bands,
    s('circle', { class: 'orbit', r: RADIUS }), marks, s('circle', { class: 'hub', r: 44 }),
    s('text', { class: 'hub-name', y: 4, 'text-anchor': 'middle' }, coordinator.length > 13 ? 'coordinator' : coordinator));
}

/** @param {LiveGrant[]} grants */
function grantsCard(grants) {
  return card('Live grants', h('p', {}, 'These requesters can sign documents that no approver sees.'),
    table('Live grants', ['Grant', 'Requester', 'Key', 'Used', 'Until'], grants.map(({ id, requester, key, used, count, notAfter }) => [
      h('a', { href: `#/timeline/${encodeURIComponent(id)}` }, safeText(id.slice(0, 16))), safeText(requester), safeText(key), `${used} of ${count}`, dateTime(notAfter),
    ])));
}
