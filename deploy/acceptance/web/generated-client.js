// An application of the crypto service, on a client that is generated from its OpenAPI file. The step service/calls writes api.d.ts
// beside a copy of this file, has tsc check each path, body and answer against it, and runs it.
import createClient from 'openapi-fetch';

/**
 * @param {unknown} holds
 * @param {string} claim
 * @returns {asserts holds}
 */
function check(holds, claim) {
  if (!holds) throw new Error(`it is not true that ${claim}`);
}

/**
 * @param {string} baseUrl
 * @param {string} password
 */
export async function run(baseUrl, password) {
  /** @type {import('openapi-fetch').Client<import('./api').paths, `application/${string}json`>} */
  const api = createClient({ baseUrl });
  check((await api.GET('/v1/health')).data?.ready, 'the service is ready');
  const logon = await api.POST('/v1/logon', { body: { name: 'local:demo', password } });
  const headers = { Authorization: `Bearer ${logon.data?.token}` };
  const sentence = { from: 'billing', to: 'archive', type: 'invoice', wait: 10 };

  /**
   * @param {import('./api').components['schemas']['Call']['op']} op
   * @param {(string | undefined)[]} rows
   */
  async function batch(op, rows) {
    const items = rows.map((data, row) => ({ data, context: btoa(`row ${row}`) }));
    const { data, error } = await api.POST('/v1/do', { headers, body: { ...sentence, op, items } });
    return { rows: (data && 'items' in data && data.items?.map((item) => item.data)) || [], code: error?.code };
  }

  const clear = [btoa('one'), btoa('two')];
  const stored = await batch('rewrap', (await batch('encrypt', clear)).rows);
  check((await batch('decrypt', stored.rows)).rows.join() === clear.join(), 'rewrapped rows open');
  check((await batch('decrypt', stored.rows.reverse())).code === 'decryption-failed', 'swapped rows are refused');

  await api.POST('/v1/do', { headers, body: { ...sentence, op: 'sign', data: clear[0] } });
  const published = await api.GET('/v1/keys', { headers });
  check(published.data?.keys.some((key) => key.kid.startsWith('receipts:') && key.crv === 'P-256'), 'the signing key is published');
  await api.POST('/v1/logoff', { headers });
  check((await api.GET('/v1/keys', { headers })).response.status === 401, 'the token has ended');
}
