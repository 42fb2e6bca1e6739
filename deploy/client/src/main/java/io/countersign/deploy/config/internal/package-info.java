/**
 * File readers that nodes and the client share: {@link TextFile} for text in any editor's encoding,
 * {@link Hocon} for settings, {@link CertificateReader} and {@link RecordFiles}. Not a public API.
 */
@NullMarked
package io.countersign.deploy.config.internal;

import org.jspecify.annotations.NullMarked;
