package io.countersign.admin.internal.setup;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.signing.openpgp.SubkeyOffer;
import io.countersign.assessment.internal.facts.RecommendedRing;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.client.internal.openpgp.Postdating;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.protocol.ceremony.HashWords;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.evidence.internal.request.FirstCertification;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Checks the plan of a recommended ring before any key is made, and summarizes it for the team to
 * confirm: its keys, who can open its backups, and which CI jobs may ask for signatures.
 */
public record SetupReview(Plan plan, SetupBlock setup) {

  /** Refuses what would otherwise fail only after the ceremony. */
  public void check() throws IOException {
    requirePublisher(setup);
    requireMaster(setup);
    for (FormatGroup group : setup.groups()) {
      if (group == FormatGroup.OPENPGP && key(group).existed() && setup.published().isEmpty()) {
        throw new AdminException(
            Reason.LOCAL,
            "the imported OpenPGP key would get another fingerprint: name the file that you have published, as setup.published in the ring file");
      }
    }
    if (setup.published().isPresent()) {
      var _ = PublishedKey.read(setup.published().get()).keys();
    }
  }

  /** Refuses a publisher who could not be named in an OpenPGP key or a certificate request. */
  public static void requirePublisher(SetupBlock setup) {
    String name = commonName(setup);
    if (!FirstCertification.isUserId(setup.publisher()) || name.isEmpty() || name.length() > 64) {
      throw new AdminException(
          Reason.LOCAL,
          "the publisher is a name of 1 to 64 characters and optionally a mail address, such as 'Example Releases <releases@example.org>'");
    }
  }

  /** Refuses a master key that could not bind the ring's OpenPGP key. */
  public static void requireMaster(SetupBlock setup) throws IOException {
    if (setup.master().isEmpty()) {
      return;
    }
    if (!setup.groups().contains(FormatGroup.OPENPGP)) {
      throw new AdminException(
          Reason.LOCAL,
          "a master key binds the ring's OpenPGP key: add openpgp, apt or rpm to the formats");
    }
    if (setup.published().isPresent() && setup.groups().get(0) == FormatGroup.OPENPGP) {
      throw new AdminException(
          Reason.LOCAL,
          "an imported OpenPGP key keeps its published certificate: leave out the master key, or the import");
    }
    Path file = setup.master().get();
    OpenPgpCertificate.Key master = SubkeyOffer.master(file);
    if (Postdating.isFuture(master.created(), Instant.now())) {
      throw new AdminException(
          Reason.LOCAL,
          "the key in %s is dated %s, and a subkey must be younger: set this machine's clock, or wait until then"
              .formatted(file, master.created()));
    }
  }

  /** Returns the publisher's name without its mail address. */
  static String commonName(SetupBlock setup) {
    return setup.publisher().replaceFirst("<[^<>]*>\\s*$", "").strip();
  }

  private AccessPolicy policy() {
    return plan.access().policy();
  }

  private PlanKey key(FormatGroup group) {
    String name = SetupBlock.keyOf(group, policy()).orElseThrow();
    return plan.keys().stream().filter(key -> key.name().equals(name)).findFirst().orElseThrow();
  }

  public List<String> lines() throws IOException {
    List<String> lines = new ArrayList<>(List.of("KEYS"));
    for (PlanKey key : plan.keys()) {
      lines.add(
          "  %s: %s, %s; %s"
              .formatted(key.name(), KeyType.describe(key.bits()), use(key), origin(key)));
    }
    if (setup.master().isPresent()) {
      lines.add(
          "  %s is to be a subkey of master key %s: compare that fingerprint. It signs only after that key's next meeting"
              .formatted(
                  key(FormatGroup.OPENPGP).name(),
                  SubkeyOffer.master(setup.master().get()).fingerprint()));
    }
    lines.addAll(backups());
    lines.addAll(locks());
    setup
        .ci()
        .ifPresent(ci -> {
          lines.add("CI");
          lines.add("  the workflow and the tokens' claims are those of " + ci.system().label());
          lines.add(
              "  tags of %s (id %s) may ask, with tokens of %s"
                  .formatted(ci.repository(), ci.id(), ci.issuer()));
          lines.add(
              "  jobs run the client archive whose SHA-256 is %s: compare that with your own"
                  .formatted(ci.clientSha256()));
          if (ci.system() == SetupBlock.CiSystem.GITLAB) {
            lines.add("  GitLab cannot bind a token to its job, so a stolen one can ask too");
          }
        });
    lines.addAll(warnings());
    return lines;
  }

  private String use(PlanKey key) {
    return FileLimits.of(policy().limits(key.name()))
        .map(files -> "signs only as " + String.join(", ", files.group().formats()))
        .orElse(
            key.name().equals(RingRecord.SWA)
                ? "signs only changes to the ring"
                : "signs for " + key.purposes());
  }

  private String origin(PlanKey key) {
    if (key.existed()) {
      return "imported at " + plan.leadOf(key) + ", and anyone with a copy can sign alone";
    }
    return key.hasDealer()
        ? "dealt by " + plan.leadOf(key) + ", which knows it whole for a moment"
        : "no dealer";
  }

  /** Says which keys the cards lock, and which losses then end them. */
  private List<String> locks() {
    List<PlanKey> locked =
        plan.keys().stream().filter(key -> policy().custody().isLocked(key.name())).toList();
    if (locked.isEmpty()) {
      return List.of();
    }
    return List.of(
        "LOCKS",
        "  approvers' cards lock %s, so copies of disks and backups are no key"
            .formatted(locked.stream().map(PlanKey::name).collect(Collectors.joining(", "))),
        "  if fewer than %d of the cards remain, THESE KEYS ARE LOST, despite backups. So replace a lost card at once"
            .formatted(
                locked.stream()
                    .flatMap(key -> key.quorums().values().stream())
                    .max(Integer::compare)
                    .orElseThrow()));
  }

  private List<String> backups() {
    List<Enrolment> cards =
        setup.custodians().stream().map(custodian -> SetupBlock.card(custodian, policy())).toList();
    List<String> unlockedKeys =
        plan.keys().stream()
            .map(PlanKey::name)
            .filter(name -> !policy().custody().isLocked(name))
            .toList();
    List<String> lines = new ArrayList<>(List.of("BACKUPS"));
    lines.add(
        "  any %d of %s open a backup"
            .formatted(
                RecommendedRing.CUSTODIANS_NEEDED,
                cards.stream().map(Enrolment::name).collect(Collectors.joining(", "))));
    lines.add(
        "  with the files of %d sites, they could sign with %s outside the ring%s. So let no custodian or approver read the store"
            .formatted(
                plan.keys().stream().mapToInt(PlanKey::threshold).min().orElseThrow(),
                unlockedKeys.isEmpty() ? "any key" : String.join(", ", unlockedKeys),
                unlockedKeys.isEmpty() ? ", if enough approvers' cards help" : ""));
    lines.addAll(outsiders(setup, policy()));
    if (cards.size() == RecommendedRing.CUSTODIANS_NEEDED) {
      lines.add("  if one of them loses their card, no backup opens: name a third");
    }
    return lines;
  }

  /**
   * Returns a line for each custodian of backups who is not a member of the ring, with their card's
   * fingerprint to compare aloud.
   */
  static List<String> outsiders(SetupBlock setup, AccessPolicy policy) {
    return setup.custodians().stream()
        .filter(custodian -> !Name.isValid(custodian))
        .map(file -> SetupBlock.card(file, policy))
        .map(card ->
            "  have %s read the words of their card to you: %s"
                .formatted(card.name(), HashWords.of(card)))
        .toList();
  }

  private List<String> warnings() {
    List<String> lines = new ArrayList<>();
    if (setup.formats().contains("authenticode")) {
      lines.add(
          "warning: public CAs certify code-signing keys for Windows only in certified hardware, so not this one. Windows trusts its signatures only where your own CA is installed");
    }
    if (setup.groups().contains(FormatGroup.OPENPGP)
        && KeyType.ofBits(key(FormatGroup.OPENPGP).bits()) == KeyType.ED25519) {
      lines.add(ed25519Warning("repeat 'ring init' with --type rsa --force"));
    }
    return lines;
  }

  /**
   * Names the verifiers that reject an Ed25519 OpenPGP key.
   *
   * @param cure the step that gives the ring an RSA key instead
   */
  public static String ed25519Warning(String cure) {
    return "warning: the OpenPGP key is Ed25519. Helm 3, Terraform's registry, RHEL 9 in FIPS mode, and rpm before 4.16 (RHEL 8) or, with libgcrypt, before 4.17.1 need RSA. If your users have one of these, "
        + cure;
  }
}
