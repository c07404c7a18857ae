/** Simulated hosts: the real cores on model disks, clocks and kernels. */
@NullMarked
package io.weft.simulator.fleet.model;

import org.jspecify.annotations.NullMarked;
