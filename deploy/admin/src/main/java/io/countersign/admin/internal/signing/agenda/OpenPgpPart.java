package io.countersign.admin.internal.signing.agenda;

import io.countersign.admin.internal.session.SigningSession;
import io.countersign.admin.internal.signing.openpgp.CertificateFiles;
import io.countersign.admin.internal.signing.openpgp.KeyRequests;
import io.countersign.admin.internal.signing.openpgp.OwnCertificate;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.openpgp.CertificateEdits;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Prepares the OpenPGP signatures of an {@link Agenda}, and writes the changed key and the
 * certified ones. The first entry's state keeps the time, the key and the back-signatures that the
 * batch was made from, so a later run makes the same edits without asking gpg-agent again.
 */
record OpenPgpPart(
    Agenda agenda, SigningSession session, OwnCertificate own, SignatureAlgorithm algorithm)
    implements AgendaPart {
  private static final String START = "certificate";
  private static final String BACK = "back-signature of ";

  @Override
  public String key() {
    return own.key();
  }

  @Override
  public List<Prepared> prepare(Instant time) throws InterruptedException {
    Map<String, String> state = new HashMap<>();
    state.put(Prepared.TIME, time.toString());
    state.put(START, Octets.of(own.current().encoded()).hex());
    AgendaEdits edits =
        AgendaEdits.of(
            agenda,
            new CertificateEdits(own.current(), algorithm, time),
            subkey -> {
              byte[] back = subkey.backSignature();
              state.put(BACK + subkey.key().fingerprint(), Octets.of(back).hex());
              return back;
            });
    edits.warnings().forEach(session.listener()::progress);
    List<Prepared> items = new ArrayList<>();
    for (ToBeSigned bytes : edits.toBeSigned()) {
      items.add(new Prepared(bytes, items.isEmpty() ? state : Map.of()));
    }
    return items;
  }

  @Override
  public List<Path> write(List<Prepared> items, List<Octets> values, Path folder)
      throws IOException, InterruptedException {
    Prepared first = items.getFirst();
    OpenPgpCertificate start =
        OpenPgpCertificate.readOne(Octets.ofHex(first.state(START)).toByteArray());
    AgendaEdits edits =
        AgendaEdits.of(
            agenda,
            new CertificateEdits(start, algorithm, first.time()),
            subkey -> Octets.ofHex(first.state(BACK + subkey.key().fingerprint())).toByteArray());
    KeyRequests.requireSame(items, edits.toBeSigned());

    List<Path> written = new ArrayList<>();
    int slot = values.size() - edits.certified().stream().mapToInt(one -> one.edits().size()).sum();
    for (AgendaEdits.Certified one : edits.certified()) {
      int end = slot + one.edits().size();
      written.add(writeCertified(one, values.subList(slot, end), folder.resolve("certified")));
      slot = end;
    }
    Optional<OpenPgpCertificate> changed = edits.apply(values);
    if (changed.isPresent()) {
      Path path = folder.resolve(key() + ".asc");
      own.publish(session, own.current().merge(changed.get()), AgendaSigning.output(path));
      edits
          .bound()
          .forEach(subkey ->
              session
                  .listener()
                  .progress(
                      "subkey "
                          + subkey.key().fingerprint()
                          + ": "
                          + subkey.advice(path.getFileName().toString())));
      written.addFirst(path);
    }
    return written;
  }

  /** Writes another person's key, and keeps what an earlier agenda of this meeting wrote there. */
  private static Path writeCertified(AgendaEdits.Certified one, List<Octets> values, Path folder)
      throws IOException, InterruptedException {
    Path path = Files.createDirectories(folder).resolve(one.key().fingerprint() + ".asc");
    Octets key = one.key().attach(one.edits(), values);
    if (Files.exists(path)) {
      Octets both = Octets.join(List.of(Octets.of(CertificateFiles.read(path)), key));
      key =
          Octets.of(
              KeyCertificates.armored(
                  Octets.of(OpenPgpCertificate.readOne(both.toByteArray()).encoded())));
    }
    AgendaSigning.output(path).write(key);
    return path;
  }
}
