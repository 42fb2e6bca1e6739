package io.countersign.deploy.fuzz;

import io.countersign.agent.Card;
import io.countersign.agent.CardException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Fuzzes agents' card files. */
final class Cards implements Entry {
  private static final String AGENT = "agent-1-1";
  private static final List<String> ROUNDS =
      List.of(
          "keystore.pkcs12.certPbeIterationCount",
          "keystore.pkcs12.keyPbeIterationCount",
          "keystore.pkcs12.macIterationCount");

  private final Path file = ScratchFile.make("card.p12");
  private final byte[] good;

  Cards() {
    try {
      Files.delete(file);
      // The file stores its PIN hash iteration count; with 1, a thousand files take under a minute.
      ROUNDS.forEach(name -> System.setProperty(name, "1"));
      Card.create(file, AGENT, pin(), Scene.MEMORY.card(AGENT));
      ROUNDS.forEach(System::clearProperty);
      good = Files.readAllBytes(file);
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  private static char[] pin() {
    return "123456".toCharArray();
  }

  @Override
  public Form form() {
    return Form.OCTETS;
  }

  @Override
  public List<byte[]> samples() {
    return List.of(good);
  }

  @Override
  public boolean take(byte[] octets) throws IOException {
    ScratchFile.write(file, octets);
    try (Card card = Card.open(file, AGENT, pin())) {
      return card.name().equals(AGENT);
    } catch (CardException refused) {
      return false;
    }
  }
}
