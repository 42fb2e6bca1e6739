package io.countersign.deploy.web.internal;

import io.countersign.deploy.config.internal.CertificateReader;
import io.countersign.deploy.config.internal.TextFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;

/** Reads a web server's certificate chain and its RSA or EC key from PEM files. */
public final class PemIdentity {
  private static final int MAX_BYTES = 256 * 1024;

  private PemIdentity() {}

  /**
   * @param chain the server's certificate, then its issuers
   * @throws IOException naming the file and its fault
   */
  public static KeyStore.PrivateKeyEntry read(Path chain, Path key) throws IOException {
    List<X509Certificate> certificates = certificates(chain);
    X509Certificate own = certificates.get(0);
    String type = own.getPublicKey().getAlgorithm();
    if (!List.of("RSA", "EC").contains(type)) {
      throw new IOException(chain + " certifies a key that browsers refuse: use RSA or EC");
    }
    byte[] encoded = key(key).getEncoded();
    String mismatch =
        "%s is not the key of the first certificate in %s: put the server's own certificate first, and name its key"
            .formatted(key, chain);
    try {
      PrivateKey secret =
          KeyFactory.getInstance(type).generatePrivate(new PKCS8EncodedKeySpec(encoded));
      Signature probe =
          Signature.getInstance(type.equals("EC") ? "SHA256withECDSA" : "SHA256withRSA");
      probe.initSign(secret);
      byte[] signature = probe.sign();
      probe.initVerify(own.getPublicKey());
      if (!probe.verify(signature)) {
        throw new IOException(mismatch);
      }
      return new KeyStore.PrivateKeyEntry(secret, certificates.toArray(X509Certificate[]::new));
    } catch (GeneralSecurityException e) {
      throw new IOException(mismatch, e);
    }
  }

  /**
   * Returns a file's certificates, at least one.
   *
   * @throws IOException naming the file and its fault
   */
  public static List<X509Certificate> certificates(Path file) throws IOException {
    List<X509Certificate> found = new ArrayList<>();
    for (Object block : blocks(file)) {
      if (block instanceof X509CertificateHolder certificate) {
        try {
          found.add(new JcaX509CertificateConverter().getCertificate(certificate));
        } catch (CertificateException e) {
          throw new IOException(file + " holds a damaged certificate: take another copy", e);
        }
      }
    }
    if (found.isEmpty()) {
      throw new IOException(file + " holds no certificate: name a PEM file with the chain");
    }
    return found;
  }

  private static PrivateKeyInfo key(Path file) throws IOException {
    for (Object block : blocks(file)) {
      if (block instanceof PrivateKeyInfo key) {
        return key;
      }
      if (block instanceof PEMKeyPair pair) {
        return pair.getPrivateKeyInfo();
      }
    }
    throw new IOException(
        file + " holds no unencrypted PEM key: write one with 'openssl pkey -in KEY -out NEW'");
  }

  private static List<Object> blocks(Path file) throws IOException {
    byte[] bytes;
    try {
      bytes = TextFile.bytes(file, MAX_BYTES);
    } catch (FileSystemException e) {
      throw new IOException(file + " is missing or cannot be read: check its path and mode", e);
    }
    if (bytes.length > MAX_BYTES) {
      throw new IOException(file + " is larger than 256 KiB: name a PEM file");
    }
    String text =
        CertificateReader.alignedPem(bytes)
            .lines()
            .map(String::strip)
            .collect(Collectors.joining("\n"));
    List<Object> blocks = new ArrayList<>();
    try (PEMParser parser = new PEMParser(new StringReader(text))) {
      for (Object block = parser.readObject(); block != null; block = parser.readObject()) {
        blocks.add(block);
      }
    } catch (IOException | RuntimeException e) {
      // The cause may quote a part of a key.
      throw new IOException(file + " is damaged or not a PEM file: take another copy");
    }
    return blocks;
  }
}
