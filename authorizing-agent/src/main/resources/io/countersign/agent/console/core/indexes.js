// An index (apt's Release, dnf's repomd.xml, a list of checksums) stands for other files, so equal bytes do not make it a match. This page
// follows only the plain output of sha256sum, and leaves the rest to the terminal. It takes for an index at least what IndexCheck.java does.
import { latin1 } from './bytes.js';
import { hashFile } from './digest.js';
import { bytesOf } from './fields.js';

/** @import {Finding} from './copy.js' */
/** @import {Watch} from './digest.js' */

const HEAD_BYTES = 64 << 10;
const LARGEST_INDEX = 16 << 20;
const HASH = '(?:md5|sha-?(?:1|224|256|384|512)|b2|blake2b?)';
const INDEX_NAME = new RegExp(`^repomd\\.xml$|.\\.${HASH}(sum)?(\\.txt)?$|(^|[-_.])(${HASH}sums|checksums?)(\\.txt)?$`, 'i');
const CHECKSUM = /^[ \t]*\\?([\da-f]{56,128}[ \t].|[a-z][\w/-]{1,20} ?\(.+\)[ \t]*=[ \t]*[\da-f]{32})/is;
/** A commit's hash has the length of SHA-1, so such a line counts only in a file that is named like a list. */
const SHORT_CHECKSUM = /^[ \t]*\\?[\da-f]{32,40}[ \t][ *]./is;
const LIKE_A_LIST = /sums?(?![a-z])|hash|digest|manifest|md5|sha-?\d/i;
const APT_HASHES = /(?:^|\n)(?:MD5Sum|SHA1|SHA256|SHA512)\s*:/i;
const APT_FILE = new RegExp(`${APT_HASHES.source}\\s*[\\da-f]{32,}[ \\t]+\\d+[ \\t]+\\S`, 'i');
const STANZA_END = /\n\r*\n/;
const BYTE_ORDER_MARK = /^(\xef\xbb\xbf|\xff\xfe|(\0\0)?\xfe\xff)/;
const XML_PROLOG = /^(\s|<\?.*?\?>|<!--.*?-->|<!DOCTYPE[^[>"']*("[^"]*"\s*)*>)*/s;
const OTHER_ENCODING = /^<\?xml[^>]*encoding\s*=\s*["'](utf-?7|ibm|ebcdic|cp0)/i;
const PLAIN_LINE = /^(?:([\da-fA-F]{64}) [ *](.+)|SHA256 \((.+)\) = ([\da-fA-F]{64}))$/;
/** A path that leaves its directory, has an escape, is standard input, or is not text. */
const ODD_PATH = /^\/|^-$|\\|(^|\/)\.\.(\/|$)|^.:|[\p{Cc}\uFFFD]/u;

/** @param {Blob} file @param {number} length */
const startOf = async (file, length) => latin1(await bytesOf(file.slice(0, length)));

/** @param {File} file @param {string} head */
async function isRelease(file, head) {
  if (file.name === 'Release' && (head.length === HEAD_BYTES || APT_HASHES.test(head.trimStart()))) return true;
  let text = head.trimStart();
  // A field of any length may come before the hashes.
  for (let length = HEAD_BYTES; length < Math.min(file.size, LARGEST_INDEX) && !STANZA_END.test(text);) text = (await startOf(file, length *= 4)).trimStart();
  return APT_FILE.test(text.startsWith('-----BEGIN PGP') ? text : text.split(STANZA_END, 1)[0]);
}

/** @param {File} file @param {string} head without a byte-order mark */
async function isRepomd(file, head) {
  let text = head.replaceAll('\0', '').trimStart();
  if (text && !text.startsWith('<')) return false;
  // White space or a comment of any length may come before the root element.
  if (file.size > HEAD_BYTES && !/^<[^!?][^>]*>/.test(text.replace(XML_PROLOG, ''))) {
    if (file.size >= LARGEST_INDEX) return true;
    text = (await startOf(file, LARGEST_INDEX)).replace(BYTE_ORDER_MARK, '').replaceAll('\0', '').trimStart();
  }
  return text.includes('<repomd') || OTHER_ENCODING.test(text);
}

/** Returns a file's text up to its first zero byte, without a byte-order mark. @param {Blob} file */
const leadingText = async (file) => (await startOf(file, LARGEST_INDEX)).split('\0', 1)[0].replace(BYTE_ORDER_MARK, '');

/** Returns true if a file is an index by its name or its content. The content counts because a signature is valid under any name. @param {File} file */
export async function isIndex(file) {
  const head = await startOf(file, HEAD_BYTES);
  const text = BYTE_ORDER_MARK.test(head) ? head.replace(BYTE_ORDER_MARK, '').replaceAll('\0', '') : head;
  // An archive or a program is no list for having one inside.
  const rows = head.includes('\0') ? text.split('\n', text.includes('\0') ? 1 : undefined) : (await leadingText(file)).split('\n');
  const isChecksum = (/** @type {string} */ row) => CHECKSUM.test(row) || (LIKE_A_LIST.test(file.name) && SHORT_CHECKSUM.test(row));
  return INDEX_NAME.test(file.name) || rows.some(isChecksum) || await isRepomd(file, text) || isRelease(file, head);
}

/** Returns the dates of apt's Release as a subject's parameters, as AptReleaseDates.java does. @param {Blob} file */
export async function releaseDates(file) {
  const head = await startOf(file, HEAD_BYTES);
  const fields = head.slice(0, head.search(/\n(MD5Sum|SHA1|SHA256|SHA512):\n/) + 1).matchAll(/(?<![^\n])(Date|Valid-Until): ([ -~]{1,64})\n/g);
  return Object.fromEntries([...fields].reverse().map(([, name, value]) => [name.toLowerCase(), value]));
}

/** @param {string} why @returns {Finding} */
export const unfollowed = (why = 'it is an index, whose files this page does not check') => ({ verdict: 'unknown', why, index: true });

/**
 * Returns why an index does not match, or nothing if it is a plain list whose files all do.
 * @param {File} list @param {(path: string) => File | undefined} beside finds a copy by its path from the list's directory
 * @param {Watch} watch @returns {Promise<Finding | undefined>}
 */
export async function followList(list, beside, { signal }) {
  const text = list.size > LARGEST_INDEX ? '' : new TextDecoder('utf-8', { ignoreBOM: true }).decode(await bytesOf(list));
  const lines = text.replace(/\r?\n$/, '').split(/\r?\n/).map((row) => {
    const [, first, second, tagged, last] = PLAIN_LINE.exec(row) ?? [];
    return { path: second ?? tagged, sha256: (first ?? last)?.toLowerCase() };
  });
  if (lines.some(({ path }) => !path || ODD_PATH.test(path))) return unfollowed();
  let missing;
  /** @type {Map<File, string>} */
  const hashes = new Map();
  for (const { path, sha256 } of lines) {
    const copy = beside(path.replace(/^(\.\/)+/, ''));
    if (copy && !hashes.has(copy)) hashes.set(copy, await hashFile(copy, 'SHA-256', { signal }));
    if (!copy) missing ??= path;
    else if (hashes.get(copy) !== sha256) return { verdict: 'differs', why: `it lists another ${path} than yours` };
  }
  return missing === undefined ? undefined : unfollowed(`it lists ${missing}, which is not among your files`);
}
