package io.countersign.deploy.judge;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Verifies signatures with the {@code openssl} command, as a third party would. */
final class OpenSsl {
  private static final long SECONDS = 30;

  private final Path publicKey;

  OpenSsl(Path publicKey) {
    this.publicKey = publicKey;
  }

  /**
   * Returns true if the signature is valid for the document.
   *
   * @param algorithm a name such as {@code RSASSA-PSS-SHA256}
   * @throws IOException if openssl is missing or times out
   */
  boolean verifies(String algorithm, Path document, Path signature)
      throws IOException, InterruptedException {
    String hash = algorithm.substring(algorithm.lastIndexOf("SHA")).toLowerCase(Locale.ROOT);
    List<String> command = new ArrayList<>(List.of("openssl", "dgst", "-" + hash));
    if (algorithm.contains("PSS")) {
      command.addAll(
          List.of("-sigopt", "rsa_padding_mode:pss", "-sigopt", "rsa_pss_saltlen:digest"));
    }
    command.addAll(
        List.of(
            "-verify",
            publicKey.toString(),
            "-signature",
            signature.toString(),
            document.toString()));
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    if (!process.waitFor(SECONDS, TimeUnit.SECONDS)) {
      process.destroyForcibly();
      throw new IOException("openssl did not end within " + SECONDS + " s");
    }
    return process.exitValue() == 0;
  }
}
