package io.countersign.deploy.fuzz;

import io.countersign.admin.internal.service.BatchFile;
import io.countersign.client.ca.internal.PkiFile;
import io.countersign.deploy.config.BlockParts;
import io.countersign.deploy.config.ConfigException;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.audit.AuditSettings;
import io.countersign.service.internal.audit.SegmentParts;
import io.countersign.service.internal.http.CallParts;
import io.countersign.service.internal.keys.Domain;
import io.countersign.service.internal.keys.KeyException;
import io.countersign.service.internal.keys.KeyParts;
import io.countersign.service.internal.keys.KeyServer;
import io.countersign.service.internal.keys.KeySettings;
import io.countersign.service.internal.keys.Roots;
import io.countersign.service.internal.logon.LogonConfig;
import io.countersign.service.internal.logon.LogonParts;
import io.countersign.service.internal.ops.Call;
import io.countersign.service.internal.ops.Input;
import io.countersign.service.internal.ops.OperationParts;
import io.countersign.service.internal.ops.Operations;
import io.countersign.service.internal.ops.Result;
import io.countersign.service.internal.policy.Caller;
import io.countersign.service.internal.policy.ExamplePolicy;
import io.countersign.service.internal.policy.Mechanism;
import io.countersign.service.internal.policy.Operation;
import io.countersign.service.internal.policy.Policy;
import io.countersign.service.internal.policy.PolicyReader;
import io.countersign.service.internal.policy.Sentence;
import io.countersign.service.internal.storage.Storage;
import io.countersign.service.internal.storage.StorageException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.KeyPurposeId;

/** Fuzzes the cryptographic service: its policy, calls, protected data, logon and stores. */
final class ServiceInputs {
  private static final String RULE =
      "{ who = app, op = [%s], from = %s, to = b, type = doc, label = %s, managed = %b }";
  private static final List<String> MECHANISMS =
      List.of("A256GCM", "A256CBC-HS512", "ECDH-ES", "HS256", "ES256");
  private static final Caller APP = Caller.named("local:app");

  private ServiceInputs() {}

  static Map<String, Entry> parts() throws Exception {
    Path folder = ScratchFile.folder("service");
    ScratchFile.remove(folder);
    Storage storage = Storage.files(folder);
    KeySettings settings = new KeySettings(100, Duration.ZERO, true, List.of(), false);
    KeyServer keys =
        KeyServer.open(
            new Roots(List.of(new byte[32]), () -> 1, /* askedForEarlier= */ false),
            new Domain("test", false),
            storage,
            settings,
            settings.openEngines(),
            engine -> true,
            event -> {},
            Scene.CLOCK);
    Map<String, Entry> parts = new HashMap<>(LogonParts.of(keys));
    parts.putAll(protectedData(OperationParts.operations(keys)));
    parts.putAll(KeyParts.of(keys));
    parts.put("call", CallParts.json());
    parts.put(
        "batch-file",
        Part.json(
                json -> {
                  BatchFile batch = BatchFile.read(new ByteArrayInputStream(json));
                  byte[] answered =
                      batch.with(batch.items().stream().map(item -> Scene.DOCUMENT).toList());
                  Part.same(
                      batch.items().size(),
                      BatchFile.read(new ByteArrayInputStream(answered)).items().size());
                },
                List.of(Map.of("data", "AA=="), Map.of("data", "", "context", "AQ==")))
            .refusing(IOException.class));
    parts.putAll(blocks(folder.resolve("settings")));
    parts.put("row-file", rowFile(folder));
    parts.put("sealed-row", sealedRow(keys, storage));
    parts.put("audit-file", SegmentParts.file(folder.resolve("audit")));
    parts.put(
        "policy",
        Part.text(PolicyReader::parse, ExamplePolicy.text("trial", "main"), policy("A256GCM"))
            .refusing(ConfigException.class));
    return parts;
  }

  /** Returns parts for the service's blocks of node.conf. Reading them opens no connection. */
  private static Map<String, Entry> blocks(Path folder) throws Exception {
    Files.createDirectory(
        folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    DurableFiles.create(folder.resolve("secret"), Scene.DOCUMENT);
    DurableFiles.create(
        folder.resolve("ca"),
        PkiFile.CERTIFICATE.pem(SampleKey.certificate(KeyPurposeId.id_kp_serverAuth).getEncoded()));
    return Map.of(
        "logon-block",
            BlockParts.of(
                folder,
                "logon",
                LogonConfig::read,
"""
local { users-file = secret }
ldap { urls = ["ldaps://127.0.0.1:636"], user-base = "ou=apps,dc=example", group-base = "ou=groups,dc=example", ca-file = ca, timeout = 3s }
radius { servers = ["127.0.0.1:1812"], secret-file = secret }
cert { ca-file = ca, crl-file = ca }
"""),
        "keys-block",
            BlockParts.of(
                folder,
                "keys",
                KeySettings::read,
"""
cache-size = 10, refresh = 1s, built-in-engine = false
engines = [ { name = a, kind = software, key-file = secret }, { name = b, library = ca, token = t, pin-file = secret } ]
"""),
        "audit-block",
            BlockParts.of(
                folder,
                "audit",
                AuditSettings::read,
                "syslog { host = \"127.0.0.1\", port = 6514, tls = true, ca-file = ca }"));
  }

  private static String policy(String mechanism) {
    String ops = String.join(", ", operations(mechanism));
    return """
    domain = test
    serial = 1
    groups { app = ["local:app"] }
    types { doc { max-size = 2 MiB } }
    labels { %1$s { mechanism = %2$s }, %1$s-raw { mechanism = %2$s } }
    rules = [ %3$s, %4$s ]
    """
        .formatted(
            label(mechanism),
            mechanism,
            RULE.formatted(ops, "managed", label(mechanism), true),
            RULE.formatted(ops, "raw", label(mechanism) + "-raw", false));
  }

  private static String label(String mechanism) {
    return mechanism.toLowerCase(Locale.ROOT);
  }

  private static List<String> operations(String mechanism) {
    return switch (Mechanism.named(mechanism).orElseThrow().kind()) {
      case ENCRYPTION -> List.of("encrypt", "decrypt");
      case MAC -> List.of("mac", "verify-mac");
      case SIGNATURE -> List.of("sign", "verify");
    };
  }

  private static Map<String, Entry> protectedData(Operations operations) throws IOException {
    Map<String, Entry> parts = new HashMap<>();
    for (String mechanism : MECHANISMS) {
      Policy policy = PolicyReader.parse(policy(mechanism));
      List<String> ops = operations(mechanism);
      for (String from : List.of("managed", "raw")) {
        Function<String, Call> call =
            op -> new Call(policy, APP, new Sentence(Operation.parse(op), from, "b", "doc"));
        byte[] good =
            ((Result.Data) operations.perform(call.apply(ops.get(0)), Input.of(Scene.DOCUMENT)))
                .bytes();
        boolean detached = from.equals("raw") && !ops.contains("decrypt");
        Part.Parser<byte[]> open =
            data -> {
              Result result =
                  operations.perform(
                      call.apply(ops.get(1)),
                      detached
                          ? new Input(Scene.DOCUMENT, data, 0, Duration.ZERO)
                          : Input.of(data));
              Part.accepted(!(result instanceof Result.Verdict verdict) || verdict.valid());
            };
        Part part =
            from.equals("raw")
                ? Part.of(Form.OCTETS, open, good)
                : Part.withHeader(
                    new String(good, StandardCharsets.US_ASCII),
                    text -> open.parse(Scene.utf8(text)));
        parts.put(from + "-" + label(mechanism), part.refusing(ServiceException.class));
      }
    }
    parts.put("stream", stream(operations));
    return parts;
  }

  /** Keeps only the start of a stream, which cannot decrypt, because a whole one has over 1 MiB. */
  private static Part stream(Operations operations) throws IOException {
    Policy policy = PolicyReader.parse(policy(MECHANISMS.get(0)));
    Function<Operation, Call> call =
        op -> new Call(policy, APP, new Sentence(op, "managed", "b", "doc"));
    ByteArrayOutputStream sealed = new ByteArrayOutputStream();
    operations.stream(
        call.apply(Operation.ENCRYPT),
        new ByteArrayInputStream(new byte[(1 << 20) + 1]),
        sealed,
        null,
        Duration.ZERO);
    return Part.of(
            Form.OCTETS,
            start -> {
              try {
                operations.stream(
                    call.apply(Operation.DECRYPT),
                    new ByteArrayInputStream(start),
                    OutputStream.nullOutputStream(),
                    null,
                    Duration.ZERO);
              } catch (ServiceException refused) {
                Part.accepted(refused.code().equals("decryption-failed"));
              }
            },
            Arrays.copyOf(sealed.toByteArray(), 1024))
        .refusing();
  }

  /** Returns a part for an encrypted row as the store returns it. */
  private static Part sealedRow(KeyServer keys, Storage storage) {
    String name = "state/fuzz/row";
    Storage sealed = keys.rows("fuzz");
    Part.accepted(sealed.put("row", 0, Scene.DOCUMENT));
    return Part.of(
            Form.OCTETS,
            bytes -> {
              Part.same(true, storage.delete(name, 1) && storage.put(name, 0, bytes));
              Part.accepted(sealed.get("row").isPresent());
            },
            storage.get(name).orElseThrow().value().toByteArray())
        .refusing(KeyException.class);
  }

  private static Part rowFile(Path store) throws IOException {
    Path good;
    try (Stream<Path> files = Files.list(store)) {
      good =
          files.filter(file -> file.toString().endsWith(".row")).sorted().findFirst().orElseThrow();
    }
    Path folder = Files.createDirectories(store.resolve("other"));
    return Part.of(
            Form.JSON,
            bytes -> {
              Files.write(folder.resolve(good.getFileName()), bytes);
              Storage.files(folder).close();
            },
            Files.readAllBytes(good))
        .refusing(StorageException.class);
  }
}
