package io.countersign.deploy.doctor;

import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.tls.Secrets;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.engine.ShareFileException;
import io.countersign.protocol.engine.ShareSealing;
import io.countersign.protocol.engine.VaultKey;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tries to read shares from a copy of a device's folder, with the passphrase that it holds. Every
 * file is tried as a share file, and so is every long hex string in a file. Prints the name of each
 * key of which it decrypted a share. The acceptance scripts run it with the copy's node.conf.
 */
public final class CopiedDevice {
  private static final Pattern HEX = Pattern.compile("[0-9a-f]{200,}");

  private CopiedDevice() {}

  public static void main(String[] args) throws IOException {
    Path conf = Path.of(args[0]).toAbsolutePath();
    Path copy = conf.resolveSibling("");
    NodeConfig config = NodeConfigReader.read(conf);
    NodeConfig.DevicePart device = (NodeConfig.DevicePart) config.part();
    if (!device.passphraseFile().startsWith(copy)) {
      throw new IllegalArgumentException("the copy does not hold its passphrase");
    }
    Set<String> opened = new TreeSet<>();
    try (NodeKeys keys = NodeKeys.open(config, Clock.systemUTC());
        Passphrase passphrase = Secrets.passphrase(device.passphraseFile())) {
      for (byte[] candidate : candidates(copy)) {
        keyOf(candidate, keys.ring())
            .filter(key -> !opened.contains(key) && opens(candidate, passphrase))
            .ifPresent(opened::add);
      }
    }
    System.out.println(String.join(" ", opened));
  }

  private static List<byte[]> candidates(Path folder) throws IOException {
    List<byte[]> found = new ArrayList<>();
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        byte[] bytes = Files.readAllBytes(file);
        found.add(bytes);
        HEX.matcher(new String(bytes, StandardCharsets.ISO_8859_1))
            .results()
            .filter(hex -> hex.group().length() % 2 == 0)
            .forEach(hex -> found.add(HexFormat.of().parseHex(hex.group())));
      }
    }
    return found;
  }

  private static Optional<String> keyOf(byte[] candidate, Ring ring) {
    try {
      String keyId = ShareSealing.labelOf(candidate).keyId();
      return Optional.of(
          ring.keys().stream()
              .filter(key -> key.record().families().containsValue(keyId))
              .map(Ring.KeySet::name)
              .findFirst()
              .orElse("former-" + keyId));
    } catch (ShareFileException noShareFile) {
      return Optional.empty();
    }
  }

  private static boolean opens(byte[] file, Passphrase passphrase) {
    try (VaultKey key = ShareSealing.vaultOf(file, passphrase, Engines.best())) {
      key.open(file, ShareSealing.labelOf(file)).close();
      return true;
    } catch (ShareFileException wrong) {
      return false;
    }
  }
}
