package io.countersign.service.internal.policy;

import io.countersign.client.internal.link.JoseSuite;
import io.countersign.client.internal.link.Terminal;
import io.countersign.protocol.internal.link.Suite;
import io.countersign.protocol.internal.x509.CertificateParser;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Reads the {@code manufacturers} and {@code products} of a policy. */
final class ProductReader {
  private static final Duration USUAL_LIFETIME = Duration.ofHours(24);
  private static final Duration LONGEST_LIFETIME = Duration.ofDays(90);

  private final Definitions defined;
  private final Map<String, Optional<X509Certificate>> manufacturers = new TreeMap<>();

  private ProductReader(Block known, Definitions defined) {
    this.defined = defined;
    known.names().forEach(name -> manufacturers.put(name, authority(known, name)));
  }

  static Map<String, Product> read(Block file, Definitions defined) {
    ProductReader reader = new ProductReader(file.block("manufacturers"), defined);
    Block all = file.block("products");
    Map<String, Product> products = new TreeMap<>();
    all.names().forEach(name -> products.put(name, reader.product(name, all.block(name))));
    return products;
  }

  private static Optional<X509Certificate> authority(Block block, String name) {
    try {
      byte[] der = Base64.getDecoder().decode(block.text(name).orElse(""));
      X509Certificate certificate = CertificateParser.parse(der);
      if (certificate.getBasicConstraints() >= 0) {
        return Optional.of(certificate);
      }
      block.problem(name, name + " is no CA's certificate: give that of the terminals' issuer");
    } catch (CertificateException | IllegalArgumentException e) {
      block.problem(
          name, name + " must be a certificate from 'openssl x509 -outform der | base64 -w0'");
    }
    return Optional.empty();
  }

  private Product product(String name, Block block) {
    block.require("licence-key", "publishers");
    List<String> suites = block.has("suites") ? block.oneOrMore("suites") : List.of(JoseSuite.ID);
    suites.stream()
        .filter(suite -> !Terminal.SUITES.contains(suite))
        .forEach(suite -> block.unknown("suites", "suite", suite, Terminal.SUITES));
    Duration lifetime = block.duration("key-lifetime", USUAL_LIFETIME, LONGEST_LIFETIME);
    if (lifetime.toSeconds() < 1) {
      block.problem("key-lifetime", "key-lifetime must be at least 1 second");
    }
    Product product =
        new Product(
            name,
            block.name("licence-key").orElse(""),
            defined.callers(block, "publishers", block.texts("publishers")),
            authorities(block, suites),
            Set.copyOf(block.texts("blocked")),
            suites,
            lifetime,
            block.flag("tickets", false));
    block.close();
    return product;
  }

  private List<X509Certificate> authorities(Block block, List<String> suites) {
    String key = "manufacturers";
    boolean anonymous =
        suites.stream().allMatch(id -> Suite.byId(id).filter(Suite::anonymous).isPresent());
    List<X509Certificate> found = new ArrayList<>();
    for (String name : anonymous ? block.texts(key) : block.oneOrMore(key)) {
      if (manufacturers.containsKey(name)) {
        Objects.requireNonNull(manufacturers.get(name)).ifPresent(found::add);
      } else {
        block.unknown(key, "manufacturer", name, manufacturers.keySet());
      }
    }
    return found;
  }
}
