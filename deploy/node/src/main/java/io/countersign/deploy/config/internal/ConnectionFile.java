package io.countersign.deploy.config.internal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.InterimCoordinator;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The public file with which an approver's card reaches a ring.
 *
 * @param genesis hash of the ring's record 0
 * @param sequence number of the newest record when the file was written; no older state is accepted
 * @param hash hash of that record
 */
public record ConnectionFile(
    String ring,
    Octets genesis,
    long sequence,
    Octets hash,
    List<Coordinator> coordinators,
    Optional<InterimCoordinator> interim) {
  private static final int VERSION = 1;
  private static final int HASH_OCTETS = 32;
  private static final int MOST_COORDINATORS = 32;

  /**
   * @param tlsKey SHA-256 of the SubjectPublicKeyInfo of its TLS certificate
   */
  public record Coordinator(String name, Endpoint api, Octets tlsKey) {}

  public ConnectionFile {
    coordinators = List.copyOf(coordinators);
  }

  /**
   * Describes a ring with those of the given coordinators that are neither revoked nor shut out.
   */
  public static ConnectionFile of(Ring ring, List<ClientConfig.Coordinator> coordinators) {
    List<Coordinator> pinned =
        coordinators.stream()
            .flatMap(one ->
                ring
                    .party(one.name())
                    .filter(party -> !party.revoked() && !ring.isShutOut(party))
                    .stream()
                    .map(party -> Octets.of(party.tls().getPublicKey().getEncoded()).sha256())
                    .map(key -> new Coordinator(one.name(), one.api(), key)))
            .toList();
    return new ConnectionFile(
        ring.name(),
        ring.genesis(),
        ring.sequence(),
        ring.hash(),
        pinned,
        ring.interimCoordinator());
  }

  /** Returns the file's content. */
  public String text() {
    String entries =
        coordinators.stream()
            .map(one ->
                "  {\n    name = \"%s\"\n    api = %s\n    tls-key = \"%s\"\n  }\n"
                    .formatted(
                        one.name(),
                        ConfigUtil.quoteString(one.api().toString()),
                        one.tlsKey().hex()))
            .collect(Collectors.joining());
    return String.join(
        "\n",
        "# A Countersign connection file. It holds no secret.",
        "version = " + VERSION,
        "ring = \"" + ring + "\"",
        "record-0 = \"" + genesis.hex() + "\"",
        "sequence = " + sequence,
        "record = \"" + hash.hex() + "\"",
        "coordinators = [",
        entries
            + "]\n"
            + interim
                .map(one -> "interim = " + ConfigUtil.quoteString(one.text()) + "\n")
                .orElse(""));
  }

  /**
   * @throws ConfigException naming the file, the fault and the remedy
   */
  public static ConnectionFile read(Path file) {
    if (!Files.exists(file)) {
      throw unusable(file, "it does not exist");
    }
    Consumer<String> reject =
        problem -> {
          throw unusable(file, problem);
        };
    String text = Hocon.text(file, reject).orElseThrow();
    // The parser quotes its input, which may be a secret given in this file's place.
    Config config =
        Hocon.parse(text, file.toString(), reject, _ -> reject.accept("it has another format"));
    try {
      return parse(config);
    } catch (com.typesafe.config.ConfigException e) {
      throw unusable(file, "a setting is missing or has the wrong type: " + e.getMessage());
    } catch (IllegalArgumentException | EvidenceException e) {
      throw unusable(file, String.valueOf(e.getMessage()));
    }
  }

  private static ConnectionFile parse(Config config) {
    int version = config.getInt("version");
    require(
        version == VERSION,
        "it has version " + version + ", and this program reads " + VERSION + ", so upgrade it");
    requireOnly(
        config, "version", "ring", "record-0", "sequence", "record", "coordinators", "interim");
    List<Coordinator> coordinators =
        config.getConfigList("coordinators").stream().map(ConnectionFile::coordinator).toList();
    require(
        !coordinators.isEmpty() && coordinators.size() <= MOST_COORDINATORS,
        "it must list 1 to " + MOST_COORDINATORS + " coordinators");
    require(config.getLong("sequence") >= 0, "sequence is negative");
    return new ConnectionFile(
        name(config, "ring"),
        hash(config, "record-0"),
        config.getLong("sequence"),
        hash(config, "record"),
        coordinators,
        config.hasPath("interim")
            ? Optional.of(InterimCoordinator.parse(config.getString("interim")))
            : Optional.empty());
  }

  private static Coordinator coordinator(Config entry) {
    requireOnly(entry, "name", "api", "tls-key");
    Endpoint api = Endpoint.parse(entry.getString("api"));
    require(api.host().equals(URI.create("https://" + api).getHost()), "api must be HOST:PORT");
    return new Coordinator(name(entry, "name"), api, hash(entry, "tls-key"));
  }

  private static String name(Config config, String key) {
    require(Name.isValid(config.getString(key)), key + " must be 1 to 32 of a-z, 0-9 and '-'");
    return config.getString(key);
  }

  private static Octets hash(Config config, String key) {
    require(Hex.spells(config.getString(key), HASH_OCTETS), key + " must be 64 hex digits");
    return Octets.ofHex(config.getString(key));
  }

  private static void requireOnly(Config config, String... keys) {
    for (String key : config.root().keySet()) {
      require(Set.of(keys).contains(key), "it has the unknown setting " + Name.printable(key));
    }
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw new IllegalArgumentException(problem);
    }
  }

  private static ConfigException unusable(Path file, String problem) {
    return new ConfigException(
        "%s is not a usable connection file (%s): a requester writes one with 'countersign member connection'"
            .formatted(file, problem));
  }
}
