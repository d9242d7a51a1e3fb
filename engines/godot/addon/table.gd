class_name EgregoreTable
extends RefCounted
## The client's rows of one table; none outside a room. The game's class adds the typed methods and signals.

## Rows have changed in this frame, or the player has left.
signal changed

const _C = preload("header.gd")
const _Native = preload("native.gd")

var _connection: EgregoreConnection
var _index: int
var _row_size: int
var _read_row: Callable
var _is_smooth: bool


func _init(connection: EgregoreConnection, row_size: int, read_row: Callable, is_smooth: bool) -> void:
	_connection = connection
	_index = connection._tables.size()
	_row_size = row_size
	_read_row = read_row
	_is_smooth = is_smooth
	connection._tables.append(self)


func _rows(function: String) -> Array:
	var list := _Native.zeros(_C.BYTES.SIZEOF)
	_connection._check(EgregoreLibrary.invoke(function, _connection._client, _index, _row_size, list))
	return _Native.read_list(list, 0, _row_size, _read_row)


func _smoothed() -> Array:
	return _rows("smoothed_rows" if _is_smooth else "rows")


func _find(key: PackedByteArray) -> Object:
	var address := _Native.zeros(8)
	_connection._check(EgregoreLibrary.invoke("find", _connection._client, _index, key, key.size(), _row_size, address))
	return _row_at(address.decode_u64(0))


# Converts the rows only if a script listens.
func _emit_change(before: int, after: int) -> void:
	if before and after:
		if has_connections(&"updated"):
			emit_signal(&"updated", _row_at(before), _row_at(after))
	elif after:
		if has_connections(&"inserted"):
			emit_signal(&"inserted", _row_at(after))
	elif has_connections(&"deleted"):
		emit_signal(&"deleted", _row_at(before))


func _row_at(address: int) -> Object:
	return _Native.unbox(address, _row_size, _read_row)
