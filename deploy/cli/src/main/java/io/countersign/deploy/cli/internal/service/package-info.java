/** The commands of a crypto service's operators. */
@NullMarked
package io.countersign.deploy.cli.internal.service;

import org.jspecify.annotations.NullMarked;
