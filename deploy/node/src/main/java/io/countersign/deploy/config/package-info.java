/**
 * Configuration files, read once into immutable records. All problems of a file are reported
 * together, in a {@link ConfigException}. See {@code docs/reference/configuration.md}.
 *
 * <ul>
 *   <li>{@link NodeConfigReader} reads {@link NodeConfig} and {@link ClientConfig}.
 *   <li>{@link NodeKeys} loads a party's keys and checks them against the configuration records in
 *       its {@link RecordFolder}.
 *   <li>{@link RingFileReader} and {@link FurtherKeysReader} read ceremony plans.
 *   <li>{@code HoconFields} parses values strictly; {@code ProblemList} collects errors and checks
 *       file permissions.
 * </ul>
 */
@NullMarked
package io.countersign.deploy.config;

import org.jspecify.annotations.NullMarked;
