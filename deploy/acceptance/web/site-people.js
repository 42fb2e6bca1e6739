// People in Chromium, for a shell script. Each line of input is answered with one line:
//   enrol NAME LINK     the consent phrase
//   approve NAME FILE   'approved', once they have compared the request for that file with it, and approved
// The arguments are Chromium's.
import assert from 'node:assert/strict';
import { basename } from 'node:path';
import { createInterface } from 'node:readline';
import { decide, enrol, launch, newPerson, openRequest, signIn } from './people.js';

const browser = await launch(...process.argv.slice(2));
const people = new Map();
const verbs = {
  async enrol(name, link) {
    people.set(name, Object.assign(await newPerson(browser, name), { url: new URL(link).origin }));
    people.get(name).page.setDefaultTimeout(240_000);
    return (await enrol(people.get(name), link)).consentPhrase;
  },
  async approve(name, file) {
    const person = people.get(name);
    if (!person.signedIn) await signIn(person, person.url);
    person.signedIn = true;
    await openRequest(person, basename(file));
    await person.page.getByLabel('Choose your copy').setInputFiles(file);
    await person.page.getByText('This is the document').first().waitFor();
    await decide(person);
    assert.deepEqual(person.problems, []);
    return 'approved';
  },
};
try {
  for await (const line of createInterface({ input: process.stdin })) {
    const [verb, name, operand] = line.split(' ');
    console.log(await verbs[verb](name, operand));
  }
} catch (error) {
  for (const { name, page, problems } of people.values()) console.error(`The page of ${name}:`, await page.locator('body').innerText(), problems);
  throw error;
} finally {
  await browser.close();
}
