package io.countersign.deploy.client.internal;

import io.countersign.agent.CardException;
import io.countersign.agent.PinFile;
import io.countersign.agent.internal.CardLocation;
import io.countersign.agent.internal.OwnerOnly;
import io.countersign.agent.internal.PinHash;
import io.countersign.agent.internal.PublicCard;
import io.countersign.agent.internal.held.HeldAnswer;
import io.countersign.agent.internal.held.HeldCard;
import io.countersign.agent.internal.held.HeldTransport;
import io.countersign.agent.internal.held.SmallCard;
import io.countersign.deploy.local.ProcessLock;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A card whose keys are held at approvers' nodes. Its file has the small card and their addresses.
 */
public final class HeldLocation implements CardLocation {
  public static final String TYPE = "countersign-held-card";

  /** The node limits the guesses, so the PIN may be shorter than a card file's. */
  private static final int MIN_PIN_CHARS = 6;

  private final Path path;
  private final Optional<Invitation> invitation;

  /**
   * The content of the file.
   *
   * @param ring hash of record 0 of the nodes' ring, in hex
   */
  private record Content(int v, String type, String ring, List<HeldAt> services, SmallCard card) {
    Content {
      services = List.copyOf(services);
    }

    Content with(List<HeldAt> nodes, SmallCard changed) {
      return new Content(v, type, ring, nodes, changed);
    }
  }

  private HeldLocation(Path path, Optional<Invitation> invitation) {
    this.path = path;
    this.invitation = invitation;
  }

  /** Returns the card in this file, or empty if the file holds something else. */
  public static Optional<HeldLocation> in(Path file) {
    return Files.isRegularFile(file) && HeldFiles.hasType(file, TYPE)
        ? Optional.of(new HeldLocation(file, Optional.empty()))
        : Optional.empty();
  }

  /** Returns the place of a card that is still to be {@linkplain #create created}. */
  public static HeldLocation invited(Path file, Invitation invitation) {
    return new HeldLocation(file, Optional.of(invitation));
  }

  @Override
  public Optional<Path> file() {
    return Optional.of(path);
  }

  @Override
  public Optional<PublicCard> publicData() {
    return Optional.of(read().card().publicData());
  }

  /** Returns the nodes that have a copy of the keys, in the order in which they are tried. */
  public List<HeldAt> nodes() {
    Content content = read();
    return content.services().stream()
        .filter(at -> content.card().nodes().contains(at.node()))
        .toList();
  }

  @Override
  public void requireFree(String name) {
    CardLocation.of(path).requireFree(name);
  }

  @Override
  public HeldCard create(String name, char[] pin) {
    requireFree(name);
    requireLength(pin);
    Invitation invited = invitation.orElseThrow();
    List<HeldAt> services = List.of(invited.at());
    HeldTransport transport = new HeldNodes(() -> services);
    SmallCard card =
        HeldCard.create(name, invited.at().node(), invited.code(), pin, PinHash.fresh(), transport);
    try {
      DurableFiles.create(
          path, HeldFiles.encode(new Content(1, TYPE, invited.ring(), services, card)));
    } catch (IOException e) {
      throw unwritable(e);
    }
    return open(name, pin);
  }

  @Override
  public HeldCard open(String name, char[] pin) {
    SmallCard card = read().card();
    if (!name.isEmpty() && !name.equals(card.name())) {
      throw new CardException(
          "card %s belongs to %s, not to %s".formatted(path, card.name(), Name.printable(name)));
    }
    return HeldCard.open(card, pin, new HeldNodes(() -> read().services()), this::updateCard);
  }

  @Override
  public List<byte[]> chain(String name, char[] pin) {
    return List.of();
  }

  /** Has a node check both PINs if one can. Otherwise the change is {@link #isUnconfirmed}. */
  @Override
  public void changePin(char[] pin, char[] newPin) {
    requireLength(newPin);
    String serial = read().card().serial();
    boolean served = nodes().stream().anyMatch(at -> HeldState.of(at, serial).is(HeldAnswer.OK));
    if (served) {
      verify(pin);
    }
    updateCard(card -> card.withPin(pin, newPin));
    if (served) {
      verify(newPin);
    }
  }

  private void verify(char[] pin) {
    try (HeldCard card = open("", pin)) {
      card.verifyPin();
    }
  }

  /** Returns true if no node has seen the new PIN yet, so that the old one still works. */
  public boolean isUnconfirmed() {
    return read().card().awaitsConfirmation();
  }

  /** Stores where a node's service is, in place of what the file said of that node. */
  public void learn(HeldAt at) {
    update(old ->
        old.with(
            Stream.concat(
                    old.services().stream().filter(one -> !one.node().equals(at.node())),
                    Stream.of(at))
                .toList(),
            old.card()));
  }

  private Content read() {
    OwnerOnly.require("card", path);
    return HeldFiles.read(
        path, TYPE, Content.class, "restore it from a backup, or have the card replaced");
  }

  private void updateCard(UnaryOperator<SmallCard> change) {
    update(old -> old.with(old.services(), change.apply(old.card())));
  }

  /** Holds a lock, because a running {@code watch} and a PIN change may write at the same time. */
  private synchronized void update(UnaryOperator<Content> change) {
    try {
      Path file = path.toRealPath();
      String hidden = "." + file.getFileName();
      ProcessLock lock = ProcessLock.acquire(file.resolveSibling(hidden + ".lock"), () -> {});
      try (lock) {
        Path temporary = file.resolveSibling(hidden + ".tmp");
        DurableFiles.replace(temporary, HeldFiles.encode(change.apply(read())));
        DurableFiles.move(temporary, file);
      }
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  private CardException unwritable(IOException e) {
    return new CardException(
        "card %s cannot be written (%s): keep it in a directory that you may write"
            .formatted(path, e),
        e);
  }

  private static void requireLength(char[] pin) {
    if (pin.length < MIN_PIN_CHARS || pin.length > PinFile.MAX_CHARS) {
      throw new CardException(
          "the PIN of a server-held card needs %d to %d characters"
              .formatted(MIN_PIN_CHARS, PinFile.MAX_CHARS));
    }
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
