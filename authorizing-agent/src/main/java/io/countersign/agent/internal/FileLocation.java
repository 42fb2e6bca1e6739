package io.countersign.agent.internal;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.Card;
import io.countersign.agent.CardException;
import io.countersign.agent.PinFile;
import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.internal.text.MarkedText;
import java.io.IOException;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A card in a file. Its content, not its name, tells a {@link SealedCard} from PKCS#12. */
record FileLocation(Path path, SealedCard.Cost cost) implements CardLocation {
  /** A copy of a file allows unlimited guesses, so its PIN must be longer than a smart card's. */
  private static final int MIN_PIN_CHARS = 8;

  private static final int MIN_DISTINCT_CHARS = 4;
  private static final String PKCS12_SUFFIX = ".p12";
  private static final byte DER_SEQUENCE = 0x30;

  @Override
  public Optional<Path> file() {
    return Optional.of(path);
  }

  @Override
  public Optional<PublicCard> publicData() {
    return sealed().map(card -> card.publicData(path));
  }

  @Override
  public void requireFree(String name) {
    if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      throw CardFile.exists(path);
    }
    if (!Files.isDirectory(path.toAbsolutePath().resolveSibling(""))) {
      throw new CardException("the directory of card " + path + " does not exist: create it");
    }
  }

  @Override
  public ApproverCard create(String name, char[] pin) {
    Name.require("agent", name);
    requireFree(name);
    requireStrong(pin);
    CardKeys keys = CardKeys.generate();
    CardFile.writeOnce(path, SealedCard.seal(name, keys, pin, cost).encoded());
    return UnlockedCard.inMemory(name, keys);
  }

  @Override
  public ApproverCard open(String name, char[] pin) {
    Optional<SealedCard> sealed = sealed();
    if (sealed.isEmpty()) {
      return Card.open(path, name.isEmpty() ? pkcs12Holder(pin) : name, pin);
    }
    String holder = sealed.get().name();
    if (!name.isEmpty() && !name.equals(holder)) {
      throw new CardException(
          "card %s belongs to %s, not to %s".formatted(path, holder, Name.printable(name)));
    }
    return UnlockedCard.inMemory(holder, sealed.get().unseal(path, pin));
  }

  @Override
  public List<byte[]> chain(String name, char[] pin) {
    return sealed().isPresent() ? List.of() : Card.made(path, name, pin);
  }

  @Override
  public void changePin(char[] pin, char[] newPin) {
    requireStrong(newPin);
    byte[] content =
        sealed()
            .map(old -> SealedCard.seal(old.name(), old.unseal(path, pin), newPin, cost).encoded())
            .orElseGet(() -> CardFile.withPin(path, pin, newPin));
    try {
      replace(path.toRealPath(), content);
    } catch (IOException e) {
      throw new CardException("card " + path + " cannot be written: " + Causes.of(e), e);
    }
  }

  /** Uses a temporary name of its own, because {@code NAME.new} may be the user's next card. */
  private static void replace(Path file, byte[] content) throws IOException {
    Path temporary = FileAccess.temporaryFile(file.resolveSibling(""));
    try {
      if (ProtectedFiles.isEncrypted(file)) {
        ProtectedFiles.replace(temporary, content);
      } else {
        DurableFiles.replace(temporary, content);
      }
      DurableFiles.move(temporary, file);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /** Returns the card, or empty if the file is PKCS#12. */
  private Optional<SealedCard> sealed() {
    if (!Files.isRegularFile(path)) {
      OwnerOnly.require("card", path);
    }
    byte[] content;
    try {
      content = MarkedText.toUtf8("it", CardFile.content(path));
    } catch (IOException e) {
      throw new CardException("card " + path + " cannot be read: " + Causes.of(e), e);
    }
    String text = new String(content, StandardCharsets.UTF_8);
    if (text.contains('"' + AdoptedCard.TYPE + '"')) {
      throw new CardException(
          path
              + " names keys on a token, which a node cannot host: use a file from 'countersign card new'");
    }
    if (text.contains(Enrolment.LABEL)) {
      throw new CardException(path + " is an enrolment request: name the card that it came from");
    }
    OwnerOnly.require("card", path);
    return content.length > 0 && content[0] == DER_SEQUENCE
        ? Optional.empty()
        : Optional.of(SealedCard.parse(path, text));
  }

  /** Returns the name of the file's only key, or else the file's own name. */
  private String pkcs12Holder(char[] pin) {
    List<String> names = CardFile.names(path, pin);
    String file = path.getFileName().toString();
    return names.stream()
        .filter(name -> names.size() == 1 || file.equals(name + PKCS12_SUFFIX))
        .filter(Name::isValid)
        .findFirst()
        .orElseThrow(() ->
            new CardException(
                "card " + path + " names no single approver: give your name with --agent"));
  }

  private static void requireStrong(char[] pin) {
    if (pin.length < MIN_PIN_CHARS
        || pin.length > PinFile.MAX_CHARS
        || CharBuffer.wrap(pin).chars().distinct().count() < MIN_DISTINCT_CHARS) {
      throw new CardException(
          ("the PIN of a card file needs %d to %d characters, at least %d of them different."
                  + " Whoever copies the file can guess without limit, so use several random words")
              .formatted(MIN_PIN_CHARS, PinFile.MAX_CHARS, MIN_DISTINCT_CHARS));
    }
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
