// Rebuilds the signed attributes of an Authenticode signature, as Spc.java writes them, so that the web console can compare an
// approver's copy of a file with a request.
import { equal, fromHex, hex } from './bytes.js';
import { CONTENT_TYPE, FIELD, MESSAGE_DIGEST, NULL, OCTETS, OID, SEQUENCE, der, derElements, hashOid, readAttributes, writeAttributes } from './der.js';
import { hashFile } from './digest.js';
import { isCompound, readMsi } from './msi.js';
import { readPe } from './pe.js';

/** @typedef {{type: string, covered: Blob}} Binary `covered` is what Authenticode hashes of it */

const [INDIRECT_DATA, STATEMENT_TYPE, OPUS_INFO, INDIVIDUAL] = ['04', '0b', '0c', '15'].map((end) => `2b0601040182370201${end}`);
const UNICODE = 0x80;
/** The first field of the indirect data. */
const PE_DATA = '3017060a2b06010401823702010f3009030100a004a2028000';
const MSI_DATA = '3032060a2b06010401823702011e30240201010410f1100c0000000000c000000000000046020100020100020100020100020100';

/** @param {string} digest of the indirect data @param {string} description may be empty */
const attributes = (digest, description) => writeAttributes({
  [CONTENT_TYPE]: der(OID, INDIRECT_DATA),
  [MESSAGE_DIGEST]: der(OCTETS, digest),
  [STATEMENT_TYPE]: der(SEQUENCE, der(OID, INDIVIDUAL)),
  [OPUS_INFO]: der(SEQUENCE, description && der(FIELD, der(UNICODE, description.replace(/./gs, (unit) => unit.charCodeAt(0).toString(16).padStart(4, '0'))))),
});

/**
 * Returns the program's description from Authenticode's signed attributes; undefined if this format did not write
 * exactly these bytes.
 * @param {import('./bytes.js').Bytes} content
 */
export function descriptionIn(content) {
  const values = readAttributes(content);
  const digest = values?.(MESSAGE_DIGEST)[0];
  const text = derElements(derElements(values?.(OPUS_INFO)[0])[0]?.body)[0]?.body;
  const description = new TextDecoder('utf-16be').decode(text);
  return digest && equal(content, attributes(hex(digest), description)) ? description : undefined;
}

/** @param {Blob} file @param {string} hash @param {string} description @param {import('./digest.js').Watch} watch */
export async function authenticodeOf(file, hash, description, watch) {
  const { type, covered } = await (await isCompound(file) ? readMsi : readPe)(file);
  const digest = await hashFile(covered, hash, watch);
  const indirect = (type === 'msi' ? MSI_DATA : PE_DATA) + der(SEQUENCE, der(SEQUENCE, hashOid(hash), NULL), der(OCTETS, digest));
  const signed = attributes(await hashFile(new Blob([fromHex(indirect)]), hash), description);
  return { signed: new Blob([signed]), parameters: { type, digest, ...(description && { description }) } };
}
