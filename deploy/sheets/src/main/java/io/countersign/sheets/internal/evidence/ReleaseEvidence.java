package io.countersign.sheets.internal.evidence;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.evidence.internal.form.MayLack;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.LineStatement;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.SafeText;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The file that holds the evidence of all signatures of a release. <em>Evidence</em> proves offline
 * who requested, approved and made a signature. Most of it is the same for all signatures of a
 * release, so this file stores each such text once, and entries refer to it by number.
 *
 * <p>It is only a container: each entry expands to an ordinary evidence file, and is unverified
 * until that is checked. Each line is a JSON value: the header, then the configuration records, the
 * shared texts, the attempts and the entries. The lines after the header are stored deflated, as
 * one line of base64. In version 1 they are plain, and each entry includes its attempt.
 * Thread-safe.
 */
public final class ReleaseEvidence {
  /** As many signatures as a signing list can have. */
  public static final int MAX_ENTRIES = ReleasePart.MAX_PARTS * Batch.MAX_ENTRIES;

  private static final int VERSION = 2;
  private static final String CHECK = "evidence";
  private static final String LOG_TYPE = "countersign-log-line+jws";
  private static final int MAX_TEXTS = 100_000;
  private static final int MAX_ENTRY_BYTES = 256 * 1024;

  /** A batch's list, with every byte escaped. */
  private static final int MAX_TEXT_BYTES = Math.max(Jws.MAX_CHARS, 6 * Mandate.MAX_BYTES) + 3;

  private static final int MAX_APPROVALS = 1024;
  private static final int MAX_SIGNERS = 255;

  /** The base64 digits that cover an ES256 signature. A CI job's credential follows them. */
  private static final int SIGNATURE_DIGITS = 88;

  /** True for a file of version 1. Later ones have each byte of a list as a character. */
  private boolean listsInBase64;

  private final List<String> records = new ArrayList<>();
  private final List<String> texts = new ArrayList<>();
  private final Map<String, Integer> textNumbers = new HashMap<>();
  private final Map<Integer, Octets> lists = new HashMap<>();
  private final Map<Integer, Integer> listOfBatch = new HashMap<>();
  private final List<Attempt> attempts = new ArrayList<>();
  private final Map<List<String>, Integer> attemptNumbers = new HashMap<>();
  private final Map<String, Entry> entries = new TreeMap<>();

  @ReadsUpTo(VERSION)
  @MayLack("attempts")
  private record Header(
      String type, int v, int records, int texts, @Nullable Integer attempts, int entries) {}

  /**
   * The attempt that made a signature, or those of a slice. {@code records} is a count; {@code
   * credential}, {@code batch} and {@code list} are numbers of texts.
   */
  private record Attempt(
      int records,
      String request,
      int credential,
      int batch,
      int list,
      int attempt,
      String mode,
      int row,
      List<Signer> signers,
      String log) {}

  /**
   * One signature.
   *
   * @param attempt the number of its line
   * @param signature empty unless it was made in a slice
   */
  private record Entry(String path, int attempt, int slot, Octets signature) {}

  /** An entry of version 1. */
  private record WholeEntry(
      String path,
      int records,
      String request,
      int credential,
      int batch,
      int list,
      int slot,
      int attempt,
      String mode,
      int row,
      List<Signer> signers,
      String log) {
    Attempt own() {
      return new Attempt(
          records, request, credential, batch, list, attempt, mode, row, signers, log);
    }
  }

  /** One device. {@code approvals} is the number of a text that has them, separated by spaces. */
  private record Signer(
      int device, int approvals, Octets vote, Octets y, Octets proof, Octets signature) {}

  /**
   * Parses a file.
   *
   * @throws EvidenceException {@code evidence} if it is malformed, {@code evidence:missing} if it
   *     is cut short
   */
  public static ReleaseEvidence parse(byte[] bytes) {
    return parse(bytes, EvidenceFile.MAX_OCTETS);
  }

  /**
   * Parses a file within a smaller bound of memory.
   *
   * @throws EvidenceException also {@code evidence:size} if it inflates to over {@code maxBytes}
   */
  public static ReleaseEvidence parse(byte[] bytes, int maxBytes) {
    require(bytes.length <= EvidenceFile.MAX_OCTETS, "has over 64 MiB");
    require(EvidenceFile.isOfRelease(bytes), "is not the evidence of a release");
    Lines lines = new Lines(bytes);
    Header header = lines.next(Header.class, MAX_ENTRY_BYTES);
    int attempts = Objects.requireNonNullElse(header.attempts(), 0);
    require(
        header.type().equals(EvidenceFile.RELEASE_TYPE)
            && header.v() == (header.attempts() == null ? 1 : VERSION)
            && within(header.records(), MAX_TEXTS)
            && within(header.texts(), MAX_TEXTS)
            && within(attempts, MAX_ENTRIES)
            && within(header.entries(), MAX_ENTRIES),
        "has a wrong header");
    Lines body = header.v() == 1 ? lines : lines.inflated(maxBytes);
    ReleaseEvidence all = new ReleaseEvidence();
    all.listsInBase64 = header.v() == 1;
    for (int i = 0; i < header.records() + header.texts(); i++) {
      (i < header.records() ? all.records : all.texts).add(body.next(String.class, MAX_TEXT_BYTES));
    }
    for (int i = 0; i < attempts; i++) {
      all.add(body.next(Attempt.class, MAX_ENTRY_BYTES));
    }
    for (int i = 0; i < header.entries(); i++) {
      Entry entry =
          header.v() == 1
              ? all.split(body.next(WholeEntry.class, MAX_ENTRY_BYTES))
              : body.next(Entry.class, MAX_ENTRY_BYTES);
      require(within(entry.attempt(), all.attempts.size() - 1), "lacks an attempt");
      require(all.entries.put(entry.path(), entry) == null, "names a signature twice");
    }
    require(body.at >= body.bytes.length, "has text after its last entry");
    return all;
  }

  private Entry split(WholeEntry whole) {
    add(whole.own());
    return new Entry(whole.path(), attempts.size() - 1, whole.slot(), Octets.EMPTY);
  }

  private static final class Lines {
    private final byte[] bytes;
    private int at;

    Lines(byte[] bytes) {
      this.bytes = bytes;
    }

    /** Returns the lines that the rest of the file holds. */
    Lines inflated(int maxBytes) {
      String rest =
          new String(
              bytes,
              Math.min(at, bytes.length),
              Math.max(0, bytes.length - at),
              StandardCharsets.US_ASCII);
      try (InputStream in =
          new InflaterInputStream(
              new ByteArrayInputStream(Base64.getDecoder().decode(rest.strip())))) {
        byte[] plain = in.readNBytes(maxBytes + 1);
        if (plain.length > maxBytes) {
          throw new EvidenceException(
              "evidence:size", "the file holds over " + (maxBytes >> 20) + " MiB");
        }
        return new Lines(plain);
      } catch (EOFException e) {
        throw cutShort();
      } catch (IOException | IllegalArgumentException e) {
        throw damaged("is damaged");
      }
    }

    private static EvidenceException cutShort() {
      return new EvidenceException("evidence:missing", "the file is cut short: copy it again");
    }

    <T> T next(Class<T> type, int max) {
      if (at >= bytes.length) {
        throw cutShort();
      }
      int start = at;
      while (at < bytes.length && bytes[at] != '\n') {
        at++;
      }
      require(at - start <= max, "has a line that is too long");
      byte[] line = Arrays.copyOfRange(bytes, start, at++);
      require(line.length > 2 || type == String.class, "was reformatted");
      return Json.read(CHECK, line, type);
    }
  }

  /**
   * Adds an attempt whose records and texts exist. It also bounds the expanded size, since an
   * attempt can refer to one text many times.
   */
  private void add(Attempt entry) {
    require(within(entry.records(), records.size()), "lacks a record");
    long size =
        Stream.concat(
                Stream.of(entry.credential(), entry.batch(), entry.list()),
                entry.signers().stream().map(Signer::approvals))
            .mapToLong(number -> text(number).length())
            .sum();
    require(
        size <= MAX_TEXT_BYTES && entry.signers().size() <= MAX_SIGNERS,
        "has an entry that is too large");
    attempts.add(entry);
  }

  /**
   * Adds the evidence of a signature. All entries must be of one ring. Those of a release are made
   * under a batch; minutes also have others, whose batch and list are empty texts.
   */
  public synchronized void put(String path, SplitEvidence evidence) {
    EvidenceFile file = evidence.file();
    Use use = file.use().orElse(new Use("", Octets.EMPTY, 0));
    Integer known =
        attemptNumbers.putIfAbsent(List.of(file.signedRequest(), file.log()), attempts.size());
    if (known == null) {
      attempts.add(attempt(file, use.parent(), evidence.list()));
    }
    int attempt = known == null ? attempts.size() - 1 : known;
    entries.put(
        path, new Entry(path, attempt, use.slot(), file.entrySignature().orElse(Octets.EMPTY)));
  }

  private Attempt attempt(EvidenceFile file, String parent, Octets content) {
    file.records().stream().skip(records.size()).forEach(records::add);
    String request = file.signedRequest();
    int credentialStart =
        Math.min(request.length(), request.lastIndexOf('.') + 1 + SIGNATURE_DIGITS);
    int batch = share(parent);
    int list =
        listOfBatch.computeIfAbsent(
            batch, _ -> share(new String(content.toByteArray(), StandardCharsets.ISO_8859_1)));
    return new Attempt(
        file.records().size(),
        request.substring(0, credentialStart),
        share(request.substring(credentialStart)),
        batch,
        list,
        file.attempt(),
        file.mode(),
        file.row(),
        file.signers().stream().map(this::packed).toList(),
        file.log());
  }

  private Signer packed(EvidenceFile.Signer signer) {
    int approvals = share(String.join(" ", signer.approvals()));
    return new Signer(
        signer.device(), approvals, signer.vote(), signer.y(), signer.proof(), signer.signature());
  }

  /** Adds a shared text unless it is there already, and returns its number. */
  private int share(String text) {
    Integer known = textNumbers.putIfAbsent(text, texts.size());
    if (known != null) {
      return known;
    }
    texts.add(text);
    return texts.size() - 1;
  }

  /**
   * Returns the signatures' paths below the list's {@code to}. They are labels, which nobody
   * signed.
   */
  public synchronized List<String> paths() {
    return List.copyOf(entries.keySet());
  }

  /**
   * Returns the evidence with this path.
   *
   * @throws EvidenceException {@code evidence:missing} if there is none, {@code evidence} if it is
   *     malformed
   */
  public synchronized SplitEvidence get(String path) {
    Entry found = entries.get(path);
    if (found == null) {
      throw new EvidenceException(
          "evidence:missing",
          "the release's evidence lacks "
              + SafeText.line(path)
              + ": collect it with 'sign --list'");
    }
    Attempt entry = attempts.get(found.attempt());
    String request = entry.request() + text(entry.credential());
    require(!request.contains("~") && !text(entry.batch()).contains("~"), "has a damaged request");
    EvidenceFile file =
        new EvidenceFile(
            EvidenceFile.TYPE,
            EvidenceFile.VERSION,
            records.subList(0, entry.records()),
            request,
            entry.attempt(),
            entry.mode(),
            entry.row(),
            entry.signers().stream().map(this::unpacked).toList(),
            entry.log());
    if (text(entry.batch()).isEmpty()) {
      return new SplitEvidence(file, Octets.EMPTY);
    }
    EvidenceFile covered = file.under(new Use(text(entry.batch()), Octets.EMPTY, found.slot()));
    return new SplitEvidence(
        found.signature().length() == 0
            ? covered
            : covered.ofEntry(found.slot(), found.signature()),
        lists.computeIfAbsent(entry.list(), this::decoded));
  }

  /** Returns the digest of an entry's signature, or that its log line states, if it can be read. */
  public synchronized Optional<String> signatureSha256(String path) {
    Entry entry = Objects.requireNonNull(entries.get(path));
    if (entry.signature().length() > 0) {
      return Optional.of(entry.signature().sha256().hex());
    }
    try {
      Jws log = Jws.parse(attempts.get(entry.attempt()).log(), LOG_TYPE, MAX_ENTRY_BYTES);
      String line = Json.read(CHECK, log.payload().toByteArray(), LineStatement.class).line();
      return Optional.of(LogRecord.ofLine(line).text("signature"));
    } catch (EvidenceException | IllegalArgumentException damaged) {
      return Optional.empty();
    }
  }

  private EvidenceFile.Signer unpacked(Signer signer) {
    String text = text(signer.approvals());
    List<String> approvals = text.isEmpty() ? List.of() : List.of(text.split(" ", MAX_APPROVALS));
    return new EvidenceFile.Signer(
        signer.device(), approvals, signer.vote(), signer.y(), signer.proof(), signer.signature());
  }

  private Octets decoded(int number) {
    try {
      return Octets.of(
          listsInBase64
              ? Base64.getDecoder().decode(text(number))
              : text(number).getBytes(StandardCharsets.ISO_8859_1));
    } catch (IllegalArgumentException e) {
      throw damaged("has a list that is not base64");
    }
  }

  private String text(int number) {
    require(within(number, texts.size() - 1), "lacks a shared text");
    return texts.get(number);
  }

  /**
   * Returns the content of a file to which entries were {@linkplain #put put}.
   *
   * @throws EvidenceException {@code evidence} if it would be too large to read
   */
  public synchronized byte[] octets() {
    ByteArrayOutputStream deflated = new ByteArrayOutputStream();
    long size = 0;
    try (OutputStream out = new BufferedOutputStream(new DeflaterOutputStream(deflated))) {
      for (Iterable<?> part : List.of(records, texts, attempts, entries.values())) {
        for (Object value : part) {
          byte[] line = Json.write(value);
          size += line.length + 1;
          out.write(line);
          out.write('\n');
        }
      }
    } catch (IOException inMemory) {
      throw new UncheckedIOException(inMemory);
    }
    if (size > EvidenceFile.MAX_OCTETS) {
      throw new EvidenceException(CHECK, "the release's evidence has over 64 MiB: split the list");
    }
    Header header =
        new Header(
            EvidenceFile.RELEASE_TYPE,
            VERSION,
            records.size(),
            texts.size(),
            attempts.size(),
            entries.size());
    String body = Base64.getEncoder().encodeToString(deflated.toByteArray());
    return (new String(Json.write(header), StandardCharsets.US_ASCII) + "\n" + body + "\n")
        .getBytes(StandardCharsets.US_ASCII);
  }

  private static boolean within(int number, int max) {
    return number >= 0 && number <= max;
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw damaged(otherwise);
    }
  }

  private static EvidenceException damaged(String how) {
    return new EvidenceException(
        CHECK, "the file " + how + ": use it exactly as 'sign --list' wrote it");
  }
}
