package io.countersign.protocol.evidence.internal.form;

/** The features of ring records, each with the first record version that has it. */
public enum Feature {
  /** Records have an access policy, and members can change. */
  POLICY(3),

  /** A card authenticates its own connection. */
  CARD_CONNECTIONS(3),

  /** Shares can be locked, reshared and backed up, and keys can unwrap. */
  CUSTODY(3),

  /** People act in another's name. */
  DELEGATION(3),

  /** Nodes report their build and their heartbeat sources. */
  NODE_REPORTS(3),

  /** A consent carries the devices' votes, and naming a build needs one. */
  VOTED_CONSENTS(4),

  /** A resharing outdates stolen copies of a device. */
  CONTINUITY_KEYS(4),

  /** A person's card requests as the requester that is linked to them. */
  CARD_REQUESTS(4),

  /** Keys can be of type Ed25519, or have the purpose ssh. */
  ED25519_AND_SSH(4),

  /** A key's limits can have url: and upn: rules, and so allow ACME. */
  URL_AND_UPN_RULES(4),

  /** A standby follows its device. */
  HOT_STANDBYS(4),

  /** An existing device can gain a message server. */
  ADDED_SERVERS(4),

  /** Models have security certificates, and can demand card signatures. */
  MODEL_TERMS(4),

  /** CI jobs request with their tokens. */
  OIDC_REQUESTERS(4),

  /** Record 0 may have this version, and a record may move a ring to it and do nothing else. */
  DIRECT_UPGRADE(5),

  /** Record 0 may have an Ed25519 admin key. */
  ED25519_ADMIN_KEY(5),

  /** By default, CI tokens are bound to their job, and a majority of the sites signs. */
  SAFE_DEFAULTS(5),

  /** A machine's rule can demand its own site's build. */
  REBUILDERS(5),
  /** An administrator's card proposes a change, with no requester. */
  CARD_PROPOSALS(5),

  /** A request names the file that its bytes were made from. */
  SUBJECTS(5),

  /** The signers of a reshared RSA key take the public remainder into their exponents. */
  SHARE_OFFSETS(5),

  /** Nothing is taken away until those who remain have shown that they suffice. */
  SURVIVAL_PROOFS(5),

  /** An approval states what its approver saw. */
  SEEN_STATEMENTS(6),

  /** The machines on a validator's node serve no CA key without the limit acme. */
  DEDICATED_VALIDATORS(6),

  /** A key's limits can name a group of formats, and demand comparison. */
  KEY_FORMATS(6),

  /** A node renews its backup for custodians who were approved once. */
  RENEWING_BACKUPS(6),

  /**
   * An order is unlocked with its record, a refresh needs no consent, and a schedule can remind.
   */
  ONE_ROUND_REFRESH(6),

  /** Owner consents may follow a record's signature, so that all approve in one round. */
  ATTACHED_CONSENTS(6),

  /** Shares that are open for an order wait longer for a new device. */
  HOLDS_FOR_NEW_DEVICES(6),

  /** A device's backup can hold former passphrases, which its locked shares are still under. */
  FORMER_PASSPHRASES(6),
  /** An Ed25519 key can be imported, and keeps its minisign key id. */
  ED25519_IMPORT(6),
  /** One person pauses signing, and a quorum resumes it. */
  PAUSES(6);

  private final int version;

  Feature(int version) {
    this.version = version;
  }

  public int version() {
    return version;
  }

  /** Returns true if records of this version have the feature. */
  public boolean in(int recordVersion) {
    return recordVersion >= version;
  }
}
