apiVersion: v2
name: tidemark-cnpg
description: Tidemark's plugin for CloudNativePG, and rehearsals of its restores
type: application
version: 2.0.0
appVersion: 2.0.0
# Sidecar containers came with this version.
kubeVersion: ">=1.29.0-0"
