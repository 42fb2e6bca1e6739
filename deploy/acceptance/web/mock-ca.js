// The web server's answers about a CA's certificates. It searches only for part of a name, and pages by `pageSize`.
export class MockCa {
  rows = [];
  notes = [];
  warnings = [];
  pageSize = 100;
  /** The last body of each route. */
  asked = {};

  /** Adds a certificate, and returns its serial number. */
  add(names, fields = {}) {
    const serial = `4${String(this.rows.length).padStart(31, 'c')}`;
    this.rows.push({ serial, names, keyId: '', notAfter: Math.floor(Date.now() / 1000) + 5e6, state: 'valid', revoked: 0, reason: '', ...fields });
    return serial;
  }

  answer(route, body) {
    this.asked[route] = body;
    if (route === 'ca-file') return { name: `${body.part}.pem`, text: `${body.part} ${body.serial}`, warnings: this.warnings };
    if (route === 'certificates') {
      const end = Number(body.after) + this.pageSize;
      const certificates = this.rows.slice(Number(body.after), end).filter(({ names }) => names.join().includes(body.namePart ?? ''));
      return { certificates, next: end < this.rows.length ? String(end) : '' };
    }
    const draft = { alg: 'RSASSA-PKCS1-v1_5-SHA256', content: btoa(route), notAfter: Math.floor(Date.now() / 1000) + 5e6, names: this.rows[0]?.names ?? [], notes: this.notes };
    return route === 'certificate-draft'
      ? { ...draft, purpose: 'x509', name: 'server certificate for CN=www', serial: '5a'.repeat(16) }
      : { ...draft, purpose: 'crl', name: 'CRL 2 of CN=Root', serial: '' };
  }
}
