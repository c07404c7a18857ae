apiVersion: v2
name: weft
description: An encrypted pod network with NetworkPolicy
version: 0.3.0
appVersion: 0.3.0
