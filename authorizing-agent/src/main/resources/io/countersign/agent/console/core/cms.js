// Rebuilds the signed attributes of a detached CMS signature, as CmsFormat.java writes them, so that the web console can compare
// an approver's copy of a file with a request.
import { equal, hex, latin1, utf8 } from './bytes.js';
import {
  CONTENT_TYPE, DATA, ED25519, FIELD, INTEGER, MESSAGE_DIGEST, NULL, OCTETS, OID, RSA, SEQUENCE, SIGNING_CERTIFICATE, der, hashOid, pkcs, readAttributes, writeAttributes,
} from './der.js';
import { hashOf } from './digest.js';

const [SIGNING_TIME, ALGORITHM_PROTECTION, MGF1, PSS] = ['0905', '0934', '0108', '010a'].map(pkcs);
const [UTC_TIME, GENERALIZED_TIME] = [0x17, 0x18];

/** Returns the fields of an AlgorithmIdentifier. @param {string} alg */
function scheme(alg) {
  if (alg === 'Ed25519') return der(OID, ED25519);
  if (!alg.includes('PSS')) return der(OID, RSA) + NULL;
  const hash = der(SEQUENCE, hashOid(hashOf(alg)), NULL);
  const fields = [hash, der(SEQUENCE, der(OID, MGF1), hash), der(INTEGER, (Number(alg.slice(-3)) / 8).toString(16))];
  return der(OID, PSS) + der(SEQUENCE, ...fields.map((field, at) => der(FIELD + at, field)));
}

/** @param {string} alg @param {string} digest the file's @param {{time: string, certificate: string}} parameters */
export function cmsAttributes(alg, digest, { time, certificate }) {
  const digits = utf8(time.replace(/[-T:]/g, ''));
  return writeAttributes({
    [CONTENT_TYPE]: der(OID, DATA),
    [SIGNING_TIME]: time < '2050' ? der(UTC_TIME, hex(digits.subarray(2))) : der(GENERALIZED_TIME, hex(digits)),
    [MESSAGE_DIGEST]: der(OCTETS, digest),
    [SIGNING_CERTIFICATE]: der(SEQUENCE, der(SEQUENCE, der(SEQUENCE, der(OCTETS, certificate)))),
    [ALGORITHM_PROTECTION]: der(SEQUENCE, der(SEQUENCE, hashOid(hashOf(alg))), der(FIELD + 1, scheme(alg))),
  });
}

/** Reads the time and the certificate's hash. Gives nothing for bytes that this format does not write. @param {string} alg @param {import('./bytes.js').Bytes | null} content */
export function cmsParameters(alg, content) {
  const values = readAttributes(content);
  const [digest, date, signer] = [MESSAGE_DIGEST, SIGNING_TIME, SIGNING_CERTIFICATE].map((type) => values?.(type)[0]);
  if (!content || !digest || !date || !signer) return undefined;
  const digits = latin1(date);
  const time = digits.padStart(15, digits < '50' ? '20' : '19').replace(/(....)(..)(..)(..)(..)/, '$1-$2-$3T$4:$5:');
  const parameters = { time, certificate: hex(signer.subarray(-32)) };
  return equal(content, cmsAttributes(alg, hex(digest), parameters)) ? parameters : undefined;
}
