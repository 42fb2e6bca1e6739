@org.jspecify.annotations.NullMarked
package io.countersign.deploy.simulate;
