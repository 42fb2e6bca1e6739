package io.countersign.admin.internal.file;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Names the usual key files that {@link PublicKeyFile} does not read, so that none is called
 * damaged.
 */
final class OtherKeyForms {
  private record Form(String sign, String advice) {}

  private static final List<Form> FORMS =
      List.of(
          new Form(
              "^(?:dW50cnVzdGVkIGNvbW1lbnQ6|LS0tLS1CRUdJTi)",
              "is a key in one more layer of base64, as Tauri writes: decode it with 'base64 -d'"),
          new Form(
              "^(?:\\xfe\\xed\\xfe\\xed|\\xce{4})",
              "is a Java keystore: give what 'keytool -exportcert -rfc' writes"),
          new Form(
              "^SQLite format 3",
              "is a database, such as that of keyboxd: give what 'gpg --export' writes"),
          new Form(
              "(?s)^.{8}KBXf",
              "is a keybox, which serves only OpenPGP signatures: give what 'gpg --export KEY' writes"),
          new Form("BEGIN PGP PRIVATE KEY", "holds a secret key: give what 'gpg --export' writes"),
          new Form(
              "---- BEGIN SSH2 PUBLIC",
              "has the form of RFC 4716: convert it with 'ssh-keygen -i -f FILE'"),
          new Form(
              "-cert-v01@openssh.com", "is an OpenSSH certificate: give the key's own .pub file"),
          new Form(
              "(?:ecdsa-sha2-nistp\\d++|@openssh.com|ssh-dss) AAAA|\"kty\"\\s*+:\\s*+\"EC\"",
              "holds a key that is not RSA or Ed25519: use the tool that made it"),
          new Form(
              "\\S\\s++ssh-(?:rsa|ed25519) AAAA",
              "has text before its key, as allowed_signers has: give the key's .pub file"),
          new Form("\"keys\"\\s*+:", "is a JWK Set: give one key of it, as from \"jq '.keys[0]'\""),
          new Form(
              "(?s)BEGIN PKCS7|^0.{1,5}\\x06\\x09\\x2a\\x86\\x48\\x86\\xf7\\x0d\\x01\\x07\\x02",
              "is PKCS#7: convert it with 'openssl pkcs7 -print_certs'"),
          new Form(
              "(?s)^0.{1,3}\\x02\\x01\\x030",
              "is PKCS#12: convert it with 'openssl pkcs12 -nokeys'"));

  private OtherKeyForms() {}

  /** Returns the form and the next step, as words that follow the file's name. */
  static Optional<String> advice(String latin1) {
    return FORMS.stream()
        .filter(form -> Pattern.compile(form.sign()).matcher(latin1).find())
        .map(Form::advice)
        .findFirst();
  }
}
