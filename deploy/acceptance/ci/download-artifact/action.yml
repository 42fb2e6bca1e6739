name: Download an artifact
description: Stands in for actions/download-artifact.
inputs:
  name: {description: The artifact.}
  path: {description: The directory., default: .}
runs:
  using: composite
  steps:
    - shell: bash
      env: {NAME: '${{ inputs.name }}', TO: '${{ inputs.path }}'}
      run: cp -rT "$ARTIFACTS/$NAME" "$TO"
