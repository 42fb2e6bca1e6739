package io.countersign.deploy.cli.internal.pkcs11;

import picocli.CommandLine.Command;

/** {@code countersign pkcs11}: groups the commands of the PKCS#11 token. */
@Command(
    name = "pkcs11",
    description = "Let PKCS#11 tools such as openssl use the ring's keys.",
    subcommands = Pkcs11ServeCommand.class,
    mixinStandardHelpOptions = true)
public final class Pkcs11Commands {}
