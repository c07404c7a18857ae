package main

// The syscall package lacks this number on amd64.
const sysSetns = 308
