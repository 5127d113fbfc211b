/**
 * Lays its standard input as `$1/pointsman-host`, if its SHA-256 is `$2`. Written whole under another name and renamed, so that a torn text
 * is never run (rename(2)).
 */
export const INSTALL = `
folder=$1 wanted=$2
umask 077
mkdir -p "$folder" || { echo why "the folder $folder cannot be made"; exit 4; }
new=$folder/.pointsman-host.$$
cat > "$new" || { rm -f "$new"; echo why "$new cannot be written"; exit 4; }
if [ "$(sha256sum < "$new" | cut -d' ' -f1)" != "$wanted" ]; then rm -f "$new"; echo why "the host program did not arrive whole, or sha256sum is missing"; exit 4; fi
sync
mv "$new" "$folder/pointsman-host" || { rm -f "$new"; echo why "$folder/pointsman-host cannot be put in place"; exit 4; }
sync
`;
