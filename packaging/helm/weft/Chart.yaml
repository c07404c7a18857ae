apiVersion: v2
name: weft
description: An encrypted pod network with NetworkPolicy
version: 0.8.0
appVersion: 0.8.0
