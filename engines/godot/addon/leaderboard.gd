class_name EgregoreLeaderboard
extends RefCounted
## A leaderboard that the server keeps current, until you drop the last reference to it or leave the room.

const _C = preload("header.gd")
const _Native = preload("native.gd")

var _client: int
var _number: int


func _init(client: int, number: int) -> void:
	_client = client
	_number = number


func _notification(what: int) -> void:
	if what == NOTIFICATION_PREDELETE:
		EgregoreLibrary.invoke("close_leaderboard", _client, _number)


## Returns is_loaded, count, the arrays top and around, and own, which may be null.
## Each entry has rank, score, name, player and key.
func read() -> Dictionary:
	var board := _Native.zeros(_C.LEADERBOARD.SIZEOF)
	_Native.check(EgregoreLibrary.invoke("read_leaderboard", _client, _number, board))
	return {
		is_loaded = board[_C.LEADERBOARD.IS_LOADED] != 0,
		count = board.decode_s32(_C.LEADERBOARD.COUNT),
		top = _Native.read_list(board, _C.LEADERBOARD.TOP, _C.ENTRY.SIZEOF, _read_entry),
		around = _Native.read_list(board, _C.LEADERBOARD.AROUND, _C.ENTRY.SIZEOF, _read_entry),
		own = _Native.unbox(board.decode_u64(_C.LEADERBOARD.OWN), _C.ENTRY.SIZEOF, _read_entry),
	}


func _read_entry(bytes: PackedByteArray, at: int) -> Dictionary:
	return {
		rank = bytes.decode_s32(at + _C.ENTRY.RANK),
		score = bytes.decode_double(at + _C.ENTRY.SCORE),
		name = _Native.read_text(bytes, at + _C.ENTRY.NAME),
		player = _Native.read_peer(bytes, at + _C.ENTRY.PLAYER),
		key = _Native.read_text(bytes, at + _C.ENTRY.KEY),
	}
