@NullMarked
package io.countersign.deploy.judge;

import org.jspecify.annotations.NullMarked;
