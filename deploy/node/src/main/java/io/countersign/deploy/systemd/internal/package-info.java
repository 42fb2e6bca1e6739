/** What a process tells the systemd unit that runs it. */
@NullMarked
package io.countersign.deploy.systemd.internal;

import org.jspecify.annotations.NullMarked;
