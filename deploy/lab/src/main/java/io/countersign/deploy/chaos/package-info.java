/**
 * The chaos drill (issue 7): a throw-away ring of real processes, clients and people who use it,
 * and a nemesis that harms it. What happened is written down for {@link
 * io.countersign.deploy.judge}, which believes none of the classes here.
 */
@NullMarked
package io.countersign.deploy.chaos;

import org.jspecify.annotations.NullMarked;
