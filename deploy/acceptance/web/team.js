// The ring of scenarios/people.sh, as the specs reach it: its machines, and the people who approve at terminals.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run, start } from './commands.js';

const ROUNDS = 60;

export const machines = join(process.env.WORK, 'machines');

/** Returns the options of a command that runs on a party's machine. */
export const on = (party) => ['--home', join(machines, party)];

/** Returns the options of a command that a person runs with their card. */
export function at(name) {
  const file = (end) => join(process.env.WORK, 'people', end);
  return ['--home', file(name), '--card', file(`${name}.card`), '--pin-file', file(`${name}.pin`), '--connection', file('ring.connection')];
}

const accountFile = (name) => join(process.env.WORK, 'people', `${name}.console.json`);

/** Keeps what a person with an authenticator app needs to sign in during a later step. */
export function saveAccount({ name, url, passPhrase, secret, step }) {
  writeFileSync(accountFile(name), JSON.stringify({ url, passPhrase, secret, step }));
}

export const savedAccount = (name) => JSON.parse(readFileSync(accountFile(name)));

/** Runs a requester's command that must wait for people. */
export async function ask(...words) {
  const command = start(...words, '--wait', '0');
  // 5 if a device has just missed a probe.
  assert([4, 5].includes(await command.ended()), command.output);
}

/** Runs it again once they have decided. */
export const finish = (status, ...words) => start(...words, '--wait', '240').exits(status);

async function approveOpen() {
  for (const name of process.env.approvers.split(' ')) {
    for (const [, id] of (await run('inbox', ...at(name))).matchAll(/^([0-9a-f]{64}) {2}open /gm)) await run('approve', id, '--yes', ...at(name));
  }
}

/** Has the people at terminals approve a change, and the unlock requests that follow it. */
export async function approved(...words) {
  await ask(...words);
  for (let round = 0; round < ROUNDS; round++) {
    await approveOpen();
    const command = start(...words, '--wait', '3');
    if ((await command.ended()) === 0) return approveOpen();
    assert([4, 5].includes(await command.ended()), command.output);
  }
  assert.fail(`countersign ${words.join(' ')} still waits`);
}
