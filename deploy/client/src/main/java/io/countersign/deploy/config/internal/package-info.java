/** Reading of text files that people may have saved with an editor. */
@NullMarked
package io.countersign.deploy.config.internal;

import org.jspecify.annotations.NullMarked;
