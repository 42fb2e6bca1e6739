name: Upload an artifact
description: Stands in for actions/upload-artifact, for one directory. Like that action, it loses modes and refuses some characters.
inputs:
  name: {description: The artifact.}
  path: {description: The directory.}
  overwrite: {description: Replaces an artifact of that name., default: 'false'}
runs:
  using: composite
  steps:
    - shell: bash
      env: {NAME: '${{ inputs.name }}', FROM: '${{ inputs.path }}', OVERWRITE: '${{ inputs.overwrite }}'}
      run: |
        [ -z "$(find "$FROM" -name '*[":<>|*?]*')" ]
        [ "$OVERWRITE" != true ] || rm -rf "${ARTIFACTS:?}/$NAME"
        mkdir "$ARTIFACTS/$NAME"
        cp -rT --no-preserve=mode "$FROM" "$ARTIFACTS/$NAME"
