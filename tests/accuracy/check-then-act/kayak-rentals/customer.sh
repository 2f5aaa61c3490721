# shellcheck shell=sh
# A customer reserves a kayak and confirms the rental. Every fourth customer abandons the checkout.
curl -fsS --max-time 10 -d "id=$1" "http://$2:8000/reserve" || exit 1
[ $(($1 % 4)) -eq 0 ] && exit 0
sleep 0.1
curl -fsS --max-time 10 -d "id=$1" "http://$2:8000/confirm"
