package io.countersign.deploy.cli;

import io.countersign.admin.internal.file.PublicKeyFile;
import io.countersign.deploy.cli.internal.sign.VerifyLine;
import io.countersign.deploy.cli.internal.terminal.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.List;

/** The commands that need no ring, which the training for class-data sharing runs. */
final class SmallCommands {
  /** The key protects nothing, and a short one is made quickly. */
  private static final int KEY_BITS = 512;

  private SmallCommands() {}

  static void run() {
    report(CountersignCommand.run("--help"));
    report(CountersignCommand.run("--version"));
    report(CountersignCommand.run("sign", "--help"));
    try {
      runOnFiles(Files.createTempDirectory("countersign-training"));
    } catch (IOException | GeneralSecurityException e) {
      Console.print("no command was run on files: " + e);
    }
  }

  private static void report(int exit) {
    Console.print("exit code " + exit);
  }

  private static void runOnFiles(Path folder) throws IOException, GeneralSecurityException {
    Path file = folder.resolve("empty");
    Path signature = folder.resolve("signature");
    Path key = folder.resolve("key");
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
      generator.initialize(KEY_BITS);
      KeyPair pair = generator.generateKeyPair();
      Signature signer = Signature.getInstance("SHA256withRSA");
      signer.initSign(pair.getPrivate());
      Files.createFile(file);
      Files.write(signature, signer.sign());
      Files.writeString(key, PublicKeyFile.pem("PUBLIC KEY", pair.getPublic().getEncoded()));
      report(
          VerifyLine.run(
              "verify", file.toString(), signature.toString(), "--public-key", key.toString()));
      // The folder holds no ring, so this ends after the options are checked.
      report(CountersignCommand.run("sign", file.toString(), "--home=" + folder));
    } finally {
      for (Path made : List.of(file, signature, key, folder)) {
        Files.deleteIfExists(made);
      }
    }
  }
}
