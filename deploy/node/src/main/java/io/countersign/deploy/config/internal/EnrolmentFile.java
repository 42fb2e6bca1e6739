package io.countersign.deploy.config.internal;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.CardException;
import io.countersign.deploy.config.ConfigException;
import io.countersign.protocol.ceremony.HashWords;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * A verified enrolment request and its text file, {@code NAME.enrol}: the JWS in short lines
 * between a BEGIN and an END line. The file may be a saved mail, rewrapped or quoted.
 *
 * @param jws the compact JWS, as a configuration record holds it
 */
public record EnrolmentFile(String jws, Enrolment enrolment) {
  private static final int MAX_BYTES = 256 * 1024;
  private static final String BEGIN = "-----BEGIN " + Enrolment.LABEL + "-----";
  private static final String END = "-----END " + Enrolment.LABEL + "-----";

  /** What mail programs insert: white space, also the non-breaking kind, and quotation marks. */
  private static final Pattern FILLER = Pattern.compile("[\\s\\h>]+");

  private static final Pattern BLOCK =
      Pattern.compile(compact(BEGIN) + "(.{0," + Enrolment.MAX_CHARS + "}?)" + compact(END));
  private static final Pattern BARE_JWS = Pattern.compile("eyJ[\\w-]*+\\.[\\w-]++\\.[\\w-]++");

  /**
   * Has a card sign its enrolment request.
   *
   * @param chain the manufacturer's certificates in DER; may be empty
   * @throws CardException if the card has no agreement key, or fails
   */
  public static EnrolmentFile signedBy(ApproverCard card, List<byte[]> chain, Instant now) {
    return signedBy(card, chain, now, UnaryOperator.identity());
  }

  /**
   * Like {@link #signedBy(ApproverCard, List, Instant)}, but says first where the keys are held.
   */
  public static EnrolmentFile signedBy(
      ApproverCard card, List<byte[]> chain, Instant now, UnaryOperator<Enrolment> place) {
    ApproverCard.Agreement agreement =
        card.agreement()
            .orElseThrow(() ->
                new CardException(
                    "the card of "
                        + card.name()
                        + " has no agreement key and cannot be enrolled: make a new one with"
                        + " 'countersign card new'"));
    HexFormat hex = HexFormat.of();
    String jws =
        place
            .apply(
                new Enrolment(
                    Enrolment.VERSION,
                    card.name(),
                    hex.formatHex(card.publicKey().getEncoded()),
                    hex.formatHex(agreement.publicKey().getEncoded()),
                    chain.stream().map(hex::formatHex).toList(),
                    now.getEpochSecond()))
            .sign(card::sign);
    return new EnrolmentFile(jws, Enrolment.verified(jws));
  }

  /**
   * Reads a file or pipe and verifies the proof of possession.
   *
   * @throws ConfigException if it cannot be read, or does not hold exactly one enrolment request
   * @throws EvidenceException if the request is damaged or forged
   */
  public static EnrolmentFile read(Path file) {
    String jws = onlyRequest(file, content(file));
    try {
      return new EnrolmentFile(jws, Enrolment.verified(jws));
    } catch (EvidenceException e) {
      throw new EvidenceException(
          e.check(),
          "%s is not a valid enrolment request (%s). Have its owner run 'countersign card enrol'"
              .formatted(file, String.valueOf(e.getMessage()).substring(e.check().length() + 2)));
    }
  }

  private static String content(Path file) {
    try {
      byte[] bytes = TextFile.bytes(file, MAX_BYTES);
      if (bytes.length > MAX_BYTES) {
        throw new ConfigException(
            "%s is too long for an enrolment request: at most %d bytes".formatted(file, MAX_BYTES));
      }
      return new String(bytes, StandardCharsets.UTF_8);
    } catch (NoSuchFileException e) {
      throw new ConfigException("enrolment request " + file + " does not exist: check the path");
    } catch (AccessDeniedException e) {
      throw new ConfigException(file + " cannot be read: check its owner and mode");
    } catch (IOException e) {
      throw new ConfigException("an enrolment request cannot be read: " + Causes.of(e));
    }
  }

  private static String onlyRequest(Path file, String text) {
    String compact = compact(text);
    List<String> requests =
        BLOCK.matcher(compact).results().map(block -> block.group(1)).distinct().toList();
    if (requests.size() == 1) {
      return requests.get(0);
    }
    if (requests.size() > 1) {
      throw new ConfigException(
          file + " holds " + requests.size() + " enrolment requests: save each in its own file");
    }
    if (BARE_JWS.matcher(compact).matches()) {
      return compact;
    }
    if (compact.contains(compact(BEGIN))) {
      throw new ConfigException(file + " is cut short: it lacks the line " + END);
    }
    // A PKCS#12 file begins with a DER sequence of two length bytes, which is not valid UTF-8.
    if (text.contains("\"countersign-card\"")
        || text.contains("\"countersign-held-card\"")
        || text.startsWith("0\uFFFD")) {
      throw new ConfigException(
          file
              + " looks like a card, which stays with its owner. Name the enrolment request, which"
              + " 'countersign card enrol' writes");
    }
    throw new ConfigException(
        file + " holds no enrolment request: name the .enrol file of 'countersign card new'");
  }

  private static String compact(String text) {
    return FILLER.matcher(text).replaceAll("");
  }

  /** Returns the approver's name. */
  public String name() {
    return enrolment.name();
  }

  /** Returns the words that the card's owner reads aloud to whoever enrols it. */
  public String words() {
    return HashWords.of(enrolment);
  }

  /** Returns the file's content. It omits the words, which must travel by another channel. */
  public String text() {
    return BEGIN + "\n" + jws.replaceAll(".{1,64}", "$0\n") + END + "\n";
  }
}
