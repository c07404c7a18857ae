/** The controllers of load-balanced services. */
@NullMarked
package io.weft.overlay.agent.services;

import org.jspecify.annotations.NullMarked;
